#!/usr/bin/env bash
# Installs cosmpy, a Python client of Cosmos REST and gRPC, from PyPI into a virtual environment
# under testnet/tools/.bin. Without Python 3 and its venv module it says so, and fails only under
# CI=true.
set -euo pipefail
cd "$(dirname "$0")"
environment=$PWD/.bin/cosmpy
"$environment/bin/python" -c "import cosmpy" 2>/dev/null && exit 0
if ! python3 -m venv --clear "$environment"; then
  rm -rf "$environment"
  echo "Python 3 with venv is missing: the test with cosmpy cannot run."
  [ "${CI:-}" = "true" ] && exit 1
  exit 0
fi
"$environment/bin/python" -m pip install --quiet --disable-pip-version-check cosmpy==0.12.2
