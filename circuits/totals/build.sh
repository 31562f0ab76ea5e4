#!/bin/sh
# Usage: build.sh [OUTPUT]. Builds totals.wasm, to the same bytes in any folder. It needs Rust
# 1.96.0 with the target wasm32-unknown-unknown on PATH; docs/internals/stark.md says where to get
# it. Without OUTPUT it also records in totals.sha256 what the module was built from.
set -eu
crate=$(cd "$(dirname "$0")" && pwd)
output=${1:-$crate/totals.wasm}
version=$(rustc --version 2>/dev/null || echo "no rustc")
case $version in
"rustc 1.96.0 "*) ;;
*) echo "totals.wasm needs Rust 1.96.0 on PATH, which has $version" >&2 && exit 1 ;;
esac
if [ -z "${CARGO_TARGET_DIR:-}" ]; then
  CARGO_TARGET_DIR=$(mktemp -d)
  trap 'rm -rf "$CARGO_TARGET_DIR"' EXIT
fi
export CARGO_TARGET_DIR
# Panic messages hold the paths of the dependencies' sources.
remap="--remap-path-prefix=${CARGO_HOME:-$HOME/.cargo}=/cargo"
CARGO_ENCODED_RUSTFLAGS=$(printf -- '--cfg\037getrandom_backend="custom"\037%s' "$remap") \
  cargo rustc --manifest-path "$crate/Cargo.toml" --locked --lib --crate-type cdylib \
  --profile wasm --target wasm32-unknown-unknown
install -m 644 "$CARGO_TARGET_DIR/wasm32-unknown-unknown/wasm/pyralog_totals.wasm" "$output"
if [ $# -eq 0 ]; then
  cd "$crate"
  find Cargo.lock Cargo.toml build.sh keys.bin src totals.wasm -type f | LC_ALL=C sort |
    xargs sha256sum >totals.sha256
fi
