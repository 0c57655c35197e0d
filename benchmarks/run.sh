#!/usr/bin/env bash
# Load test on a new local cluster of 3 controllers and 3 brokers. It sends produce requests with 1 and with 100
# records, and then consumes the records. The script is equivalent to `./ottla bench`, which can also test running
# servers. `./ottla bench --help` lists all options.
#   benchmarks/run.sh [cluster options] [-- load options]
#   benchmarks/run.sh --set durability=os -- --seconds 30 --json results.json
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

options=()
for option in "$@"; do if [ "$option" != -- ]; then options+=("$option"); fi; done
exec "$root/ottla" bench --data-dir "$parent" --base-port "$base_port" "${options[@]}"
