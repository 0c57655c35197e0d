#!/usr/bin/env bash
# Measures the threads, memory and produce rate of one node before, with and after 5,000 idle live tails, and the time
# from a produce acknowledgement to a tail's event. It takes about two minutes.
#   benchmarks/tails.sh [--tails 5000] [--seconds 15] [--events 2000] [--heap 1g]
#   OTTLA_BENCH_KEEP=1   keep the data and logs after a successful run too
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

build benchmarks broker-service standalone
mkdir -p "$parent"
data=$(mktemp -d "$parent/tails-XXXXXX")
trap clean_up_processes EXIT
"$java" -Xmx256m -XX:+UseSerialGC -jar "$jar" tails --root "$root" --data-dir "$data" --base-port "$base_port" "$@"
