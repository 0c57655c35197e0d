#!/usr/bin/env bash
# Measures the cost of typed topics on 3 controllers and 3 brokers: Kafka produce with and without full validation,
# HTTP produce of JSON with and without encoding to Avro, and the heap of the nodes with 10,000 schemas. It alternates
# the typed and the untyped topic in each round, and prints Markdown tables of the medians. Linux only.
#   benchmarks/schemas.sh [Ottla cluster options] [-- load options]     about 6 minutes
# Load options, with their defaults:
#   --parts kafka,http,registry
#   --seconds 5            the duration of one run
#   --rounds 5             the number of measured runs of each workload
#   --warmup 30            the seconds of load before the first measurement of each protocol
#   --partitions 6         the number of partitions of each topic
#   --callers 8            the number of concurrent HTTP clients
#   --batch 100            the records in each HTTP request
#   --schemas 10000        the number of schemas to register
set -euo pipefail
case " $* " in *" --help "*) sed -n '2,/^set /s/^# \{0,1\}//p' "${BASH_SOURCE[0]}" && exit ;; esac
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. "$(dirname "${BASH_SOURCE[0]}")/kafka/clusters.sh"

start_ottla "$@"
urls=$(sed -n 's/^ *clients *//p' "$data/up.txt" | xargs | tr ' ' ,)
run_load SchemaBench.java --launcher "$root/ottla" --url "$urls"
