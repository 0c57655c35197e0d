#!/usr/bin/env bash
# At rest: what 3 + 3 nodes without clients take, beside the bare HTTP exchanges of their Raft heartbeats.
#   benchmarks/rest.sh [--settle 120] [--seconds 30]
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

build benchmarks
start_cluster
"$java" -Xmx256m -XX:+UseSerialGC -jar "$jar" rest "$@" "$data"/run/*.pid
echo
echo "The nodes take $(resident_mib "$data") MiB, resident"
