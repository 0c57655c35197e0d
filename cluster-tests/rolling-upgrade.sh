#!/usr/bin/env bash
# Usage: cluster-tests/rolling-upgrade.sh COMMIT [options of cluster-tests/fault-run.sh]
# Builds the commit of the last release, and starts a cluster from it. While all workloads of the fault run are active,
# the test upgrades the cluster to this checkout's build, downgrades it, upgrades it again, and raises the metadata
# level. LastReleaseIT then tests the upgrades and downgrades that the metadata level does not allow.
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
mvn -B -pl cluster-tests -am verify -Dit.test=LastReleaseIT "-Dottla.released=$PWD/$build"
