#!/usr/bin/env bash
# Puts promtool into testnet/tools/.bin without root: the one on PATH, else that of the system's
# apt repositories, else conda-forge's. Building it with Go would take minutes.
set -euo pipefail
cd "$(dirname "$0")"
mkdir -p .bin
target=$PWD/.bin/promtool
[ -x "$target" ] && exit 0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

from_path() { found=$(command -v promtool) && cp "$found" "$target"; }

from_apt() {
  command -v apt-get >/dev/null || return 1
  mkdir -p "$work/lists/partial" "$work/cache"
  local apt=(apt-get -qq -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work/cache")
  "${apt[@]}" update || return 1
  # Newer releases have it in a package of its own.
  (cd "$work" && { "${apt[@]}" download promtool || "${apt[@]}" download prometheus; }) 2>/dev/null &&
    dpkg-deb -x "$work"/*.deb "$work/root" && cp "$work/root/usr/bin/promtool" "$target"
}

from_conda() {
  command -v micromamba >/dev/null &&
    micromamba create -q -y -p "$work/conda" -c conda-forge prometheus &&
    cp "$work/conda/bin/promtool" "$target"
}

from_path || from_apt || from_conda || {
  echo "promtool is missing: the alert rules cannot be checked."
  [ "${CI:-}" != "true" ]
}
