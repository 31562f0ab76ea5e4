#!/usr/bin/env bash
# Installs Anvil, Forge and the Solidity compiler from npm into testnet/tools/.bin. No install
# script runs: the programs come as optional packages for this platform.
set -euo pipefail
cd "$(dirname "$0")"
foundry=1.7.1
solc=0.8.36
packages=.bin/foundry-$foundry-solc-$solc
if [ ! -f "$packages/installed" ]; then
  mkdir -p "$packages"
  echo '{ "private": true }' >"$packages/package.json"
  npm install --prefix "$packages" --ignore-scripts --no-audit --no-fund --loglevel error \
    "@foundry-rs/anvil@$foundry" "@foundry-rs/forge@$foundry" "solc@$solc"
  touch "$packages/installed"
fi
install -m 755 solc.cjs "$packages/solc.cjs"
cd .bin
packages=${packages#.bin/}
ln -sf "$packages/solc.cjs" solc
for program in anvil forge; do
  ln -sf "$(ls "$packages"/node_modules/@foundry-rs/"$program"-*/bin/"$program")" "$program"
done
