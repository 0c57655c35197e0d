#!/usr/bin/env bash
# Measures consumers of 420-byte JSON records and prints two Markdown tables. Linux only.
# * One HTTP client reads a topic by offset, and polls it in a consumer group.
# * `ottla consume` prints the topic, and Kafka's console consumer prints the same records from Apache Kafka.
# Each cluster has 3 controllers and 3 brokers. The script fails unless every run delivers every record exactly once.
#   benchmarks/consumers.sh [Ottla cluster options] [-- load options]     about 8 minutes
# Load options, with their defaults:
#   --records 500000       the number of records in the topic
#   --batch 500            the number of records that the producer sends together, over all partitions
#   --partitions 6         the number of partitions of the topic
#   --warmup 30            the seconds for which each cluster serves reads before the measurements
#   --rounds 5             the number of measured runs of each consumer
# Environment:
#   KAFKA_VERSION=4.4.0    the Kafka version (default: the build's client version); Maven downloads it once
set -euo pipefail
case " $* " in *" --help "*) sed -n '2,/^set /s/^# \{0,1\}//p' "${BASH_SOURCE[0]}" && exit ;; esac
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. "$(dirname "${BASH_SOURCE[0]}")/kafka/clusters.sh"

start_clusters --set group.initial.rebalance.delay.ms=0 "$@"
run_load ConsumerBench.java --launcher "$root/ottla" --kafka-libs "$libs" \
  --url "$(sed -n 's/^ *clients *//p' "$data/up.txt" | awk '{print $1}')"
