#!/usr/bin/env bash
# Measures the CPU and memory usage of an idle cluster of 3 controllers and 3 brokers. For comparison, it also measures
# the CPU cost of the bare HTTP exchanges of their Raft heartbeats.
#   benchmarks/rest.sh [--settle 120] [--seconds 30]
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

build benchmarks
start_cluster
"$java" -Xmx256m -XX:+UseSerialGC -jar "$jar" rest "$@" "$data"/run/*.pid
echo
echo "The nodes use $(resident_mib "$data") MiB of resident memory"
