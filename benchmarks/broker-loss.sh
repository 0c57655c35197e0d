#!/usr/bin/env bash
# Measures the loss of a broker in a cluster of three real brokers with 1,000 partitions. The benchmark kills one broker
# and counts the partitions that it led until all of them have a leader again.
#   benchmarks/broker-loss.sh [--partitions 1000] [--kills 3] [--json FILE]
#   OTTLA_BENCH_KEEP=1   keep the data and logs after a successful run too
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

build benchmarks controller-service broker-service
mkdir -p "$parent"
data=$(mktemp -d "$parent/loss-XXXXXX")
trap clean_up_processes EXIT
"$java" -Xmx256m -XX:+UseSerialGC -jar "$jar" broker-loss --root "$root" --data-dir "$data" --base-port "$base_port" "$@"
