#!/usr/bin/env bash
# Compares Ottla with Apache Kafka. The script runs each workload of `ottla bench` on Kafka (3 controllers, 3 brokers,
# default settings) with Kafka's own client and on Ottla over HTTP, and prints the ratio. Both clusters stay up and each
# workload runs on one and then on the other, so that both see the same machine conditions. Both clusters are removed
# afterwards. The default workloads are those of `ottla bench`, and 8 callers with 250 records of 1 KB per request.
#   benchmarks/kafka.sh [Ottla cluster options] [-- load options]
#   benchmarks/kafka.sh -- --seconds 5 --repeat 5 --json ottla.json
#   benchmarks/kafka.sh -- --all-brokers   spread the HTTP connections over all brokers (default: use one broker)
#   benchmarks/kafka.sh -- --large-batch-size 16384   the batch.size of Kafka's producer for requests with more than
#                                                     16 KiB of values (default: 262144)
#   KAFKA_VERSION=4.4.0   the Kafka version (default: the build's client version); Maven downloads each version once
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. "$(dirname "${BASH_SOURCE[0]}")/kafka/clusters.sh"

start_clusters "$@"
urls=$(sed -n 's/^ *clients *//p' "$data/up.txt" | xargs | tr ' ' ,)
run_load KafkaBench.java --url "$urls"
echo
echo "Ottla's nodes use $(resident_mib "$data/ottla") MiB of resident memory"
