#!/usr/bin/env bash
# Measures the web console in headless Chromium: the tab's memory during a fast live tail, and the time until the topic
# list shows its rows. It needs Node.js 26, npm and chromium, and takes a few minutes.
#   cluster-tests/console.sh [--topics 5000] [--rounds 5] [--rate 20000] [--seconds 60]
# --topics 0 skips the topic list, and --seconds 0 skips the tail.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

checks=$root/cluster-tests/console
[ -d "$checks/node_modules" ] || (cd "$checks" && npm ci --ignore-scripts --no-audit --no-fund >&2)
start_cluster
node "$checks/benchmark.js" --url "http://127.0.0.1:$((base_port + 1))" "$@"
