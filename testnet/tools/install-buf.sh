#!/usr/bin/env bash
# Installs the Protobuf compiler Buf from npm into testnet/tools/.bin. No install script runs: the
# program comes as an optional package for this platform.
set -euo pipefail
cd "$(dirname "$0")"
buf=1.76.0
packages=.bin/buf-$buf
if [ ! -f "$packages/installed" ]; then
  mkdir -p "$packages"
  echo '{ "private": true }' >"$packages/package.json"
  npm install --prefix "$packages" --ignore-scripts --no-audit --no-fund --loglevel error \
    "@bufbuild/buf@$buf"
  touch "$packages/installed"
fi
cd .bin
ln -sf "$(ls "${packages#.bin/}"/node_modules/@bufbuild/buf-*/bin/buf)" buf
