#!/usr/bin/env bash
# Measures the cost of idempotency keys on one cluster of 3 controllers and 3 brokers. The script alternates produce
# runs with and without a key on every request: 1, 16 and 64 producers with one record per request, and 16 producers
# with 100 records. It prints the medians and their ratios, and takes about four minutes.
#   benchmarks/idempotency.sh [cluster options] [-- load options]
#   benchmarks/idempotency.sh --set durability=os -- --rounds 7 --json keys.json
# Load options, with their defaults:
#   --warmup 64    the seconds of load before the first measurement
#   --rounds 5     the number of measured runs of each workload, with keys and without
#   --seconds 3    the duration of one run
#   --json FILE    also write the results with keys to this file
set -euo pipefail
case " $* " in *" --help "*) sed -n '2,/^set /s/^# \{0,1\}//p' "${BASH_SOURCE[0]}" && exit ;; esac
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

cluster=()
while [ $# -gt 0 ] && [ "$1" != -- ]; do cluster+=("$1") && shift; done
if [ $# -gt 0 ]; then shift; fi
start_cluster "${cluster[@]}"
urls=$(sed -n 's/^ *clients *//p' "$data/up.txt" | xargs | tr ' ' ,)
"$java" -Xmx512m -XX:+UseSerialGC -cp "$root/.ottla/dist/cli.jar" \
  "$root/benchmarks/idempotency/IdempotencyBench.java" --url "$urls" --data "$data" "$@"
