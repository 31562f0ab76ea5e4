#!/usr/bin/env bash
# Installs the system's Chromium for the explorer's browser tests, unless it is there.
set -euo pipefail
[ -x /usr/bin/chromium ] || [ -x /usr/bin/chromium-browser ] && exit 0

from_apt() {
  command -v apt-get >/dev/null || return 1
  local apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq)
  [ "$(id -u)" = 0 ] || apt=(sudo -n "${apt[@]}")
  "${apt[@]}" update &&
    "${apt[@]}" install -y --no-install-recommends chromium fonts-dejavu-core >/dev/null
}

from_apt || {
  echo "Chromium is missing: the explorer's browser tests cannot run."
  [ "${CI:-}" != "true" ]
}
