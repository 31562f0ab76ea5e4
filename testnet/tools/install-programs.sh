#!/usr/bin/env bash
# Builds the outside programs that tests are held against into testnet/tools/.bin: the originals
# CometBFT v0.38.25 and etcd 3.6.16, h2spec, the referee of state proofs and the native prover.
# Needs Go, and gcc for the library that makes disks fail (faultfs.c), which its test builds;
# without them, it says so and fails under CI=true alone, where a missing program is a failure.
# Anvil, Forge and Buf come from npm, etcd3gw and cosmpy from PyPI, promtool, ShellCheck, SeaweedFS and
# age from apt or conda-forge, Helm and Kubernetes from conda-forge, Chromium from apt.
# PostgreSQL and its clients: see install-postgresql.sh.
set -euo pipefail
cd "$(dirname "$0")"
./install-foundry.sh
./install-buf.sh
./install-etcd3gw.sh
./install-cosmpy.sh
./install-postgresql.sh
./install-packaged.sh promtool prometheus
./install-packaged.sh shellcheck shellcheck
./install-packaged.sh weed seaweedfs
./install-packaged.sh grpcurl grpcurl
./install-packaged.sh age age
./install-packaged.sh age-keygen age
./install-packaged.sh helm kubernetes-helm
./install-packaged.sh kubectl kubernetes-client
./install-packaged.sh kube-apiserver kubernetes-server
./install-chromium.sh
if ! command -v gcc >/dev/null; then
  echo "gcc is missing: the tests on failing disks cannot run."
  [ "${CI:-}" = "true" ] && exit 1
fi
if ! command -v go >/dev/null; then
  echo "Go is missing: the tests against CometBFT, etcd and cosmos/ics23 cannot run."
  [ "${CI:-}" = "true" ] && exit 1
  exit 0
fi
mkdir -p .bin
bin=$PWD/.bin
[ -x "$bin/cometbft" ] ||
  GOBIN=$bin go install github.com/cometbft/cometbft/cmd/cometbft@v0.38.25
[ -x "$bin/etcdctl" ] || (cd etcd-programs && go build -o "$bin/" ./etcd ./etcdctl)
[ -x "$bin/h2spec" ] ||
  (cd h2spec && go build -o "$bin/h2spec" github.com/summerwind/h2spec/cmd/h2spec)
[ -x "$bin/ics23-referee" ] || (cd ics23-referee && go build -o "$bin/ics23-referee" .)
(cd log-referee && go build -o "$bin/log-referee" .)
(cd ../../circuits/native && go build -o "$bin/pyralog-prover" .)
ls "$bin"
