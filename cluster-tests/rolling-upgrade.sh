#!/usr/bin/env bash
# Usage: cluster-tests/rolling-upgrade.sh COMMIT [options of cluster-tests/fault-run.sh]
# Builds an earlier commit and starts a cluster from it. While all workloads of the fault run are active, the test
# replaces one node at a time with this checkout's build, and then raises the feature level. For a commit that lacks
# some features, select the workloads, for example with --workloads HTTP,HTTP_GROUP.
set -euo pipefail
cd "$(dirname "$0")/.."

if [ $# -eq 0 ] || [ "$1" = --help ]; then
  sed -n '2,/^set /s/^# //p' cluster-tests/rolling-upgrade.sh
  exit $(($# == 0 ? 2 : 0))
fi
commit=$(git rev-parse --quiet --verify "$1^{commit}") ||
  { echo "rolling-upgrade: $1 is not a commit of this clone; a shallow clone needs git fetch --unshallow" >&2 && exit 2; }
shift

build=.ottla/commits/$commit
if [ ! -f "$build/built" ]; then
  echo "rolling-upgrade: building $commit in $build" >&2
  rm -rf "$build"
  mkdir -p "$build"
  git archive "$commit" | tar -x -C "$build"
  (cd "$build" && mvn -B -q -Dmaven.test.skip=true package -pl controller-service,broker-service,standalone -am)
  touch "$build/built"
fi
cluster-tests/fault-run.sh --mode ROLLING --upgrade-from "$PWD/$build" "$@"
