#!/usr/bin/env bash
# New partitions: 100 topics of 10, then one of 1,000 until each of its partitions has taken a write; as their floor, changes of a setting.
#   benchmarks/topics.sh [--rounds 3]
#   OTTLA_URL=http://host:8082   a broker that runs, instead of a cluster of its own
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

build benchmarks
[ -n "${OTTLA_URL:-}" ] || start_cluster
"$java" -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -jar "$jar" topics --url "${OTTLA_URL:-http://127.0.0.1:$((base_port + 1))}" "$@"
