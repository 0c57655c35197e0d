#!/usr/bin/env bash
# Measures tiered storage on three brokers and a local SeaweedFS: the produce rate with and without uploads, cold reads
# beside a plain download, and the heap and the time to replace a broker as the history grows. Needs `weed` on the PATH.
#   benchmarks/tiered.sh [--parts PRODUCE,HISTORY] [--history-mib 128] [--seconds 10] [--rounds 3]
#   OTTLA_BENCH_KEEP=1   keep the data and logs after a successful run too
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

build benchmarks controller-service broker-service
train
mkdir -p "$parent"
data=$(mktemp -d "$parent/tiered-XXXXXX")
trap clean_up_processes EXIT
"$java" -Xmx256m -XX:+UseSerialGC -jar "$jar" tiered --root "$root" --data-dir "$data" --base-port "$base_port" "$@"
