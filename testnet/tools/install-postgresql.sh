#!/usr/bin/env bash
# Installs PostgreSQL and its clients under testnet/tools/.bin: the server and psql from the system
# or conda-forge, psycopg with pandas from PyPI, and the JDBC driver from Maven Central. It names
# what is missing, and fails only under CI=true.
set -euo pipefail
cd "$(dirname "$0")"
mkdir -p .bin
bin=$PWD/.bin

server() {
  [ -x "$bin/postgres" ] && return
  local program found folder=""
  for found in "$(command -v postgres || true)" /usr/lib/postgresql/*/bin/postgres; do
    [ -x "$found" ] && folder=$(dirname "$(readlink -f "$found")")
  done
  if [ ! -x "$folder/psql" ]; then
    command -v micromamba >/dev/null || return 1
    micromamba create -q -y -p "$bin/conda-postgresql" -c conda-forge postgresql || return 1
    folder=$bin/conda-postgresql/bin
  fi
  for program in initdb psql postgres; do ln -sf "$folder/$program" "$bin/$program"; done
}

psycopg() {
  "$bin/psycopg/bin/python" -c "import psycopg, pandas, sqlalchemy" 2>/dev/null && return
  python3 -m venv --clear "$bin/psycopg" &&
    "$bin/psycopg/bin/python" -m pip install --quiet --disable-pip-version-check --no-compile \
      "psycopg[binary]==3.3.11" "pandas>=2.2,<4" "sqlalchemy>=2.0,<3"
}

jdbc() {
  [ -f "$bin/postgresql.jar" ] && return
  command -v mvn >/dev/null &&
    mvn -q -B dependency:copy -Dartifact=org.postgresql:postgresql:42.7.15 \
      -DoutputDirectory="$bin" -Dmdep.stripVersion=true
}

installs=(server psycopg jdbc)
jobs=()
server &
jobs+=($!)
psycopg &
jobs+=($!)
jdbc &
jobs+=($!)
status=0
for index in "${!jobs[@]}"; do
  wait "${jobs[$index]}" && continue
  echo "PostgreSQL's ${installs[$index]} is missing: the tests that use it cannot run."
  [ "${CI:-}" != "true" ] || status=1
done
exit "$status"
