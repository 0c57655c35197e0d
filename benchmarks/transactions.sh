#!/usr/bin/env bash
# Compares Ottla's transactions with Apache Kafka's, in committed transactions per second and in latency. Kafka's Java
# producer runs against both systems, and Ottla is also measured with atomic writes over HTTP. Each cluster has 3
# controllers and 3 brokers, and topics have replication factor 3. The script applies load to one cluster at a time, in
# alternating rounds, and prints the medians as Markdown tables. It fails unless a read_committed consumer then receives
# the records of every transaction exactly once. Linux only.
#   benchmarks/transactions.sh [Ottla cluster options] [-- load options]     about 7 minutes
# Load options, with their defaults:
#   --producers 1,16       the numbers of concurrent producers; each runs one transaction at a time
#   --records 2            the number of records in a transaction; consecutive records go to different partitions
#   --size 100             the size of a record in bytes
#   --partitions 6         the number of partitions of each topic
#   --seconds 5            the duration of one run
#   --rounds 5             the number of measured runs of each workload
#   --warmup 45            the seconds of load for each of the three clients before the first measurement
# Environment:
#   KAFKA_VERSION=4.4.0    the Kafka version (default: the build's client version); Maven downloads it once
set -euo pipefail
case " $* " in *" --help "*) sed -n '2,/^set /s/^# \{0,1\}//p' "${BASH_SOURCE[0]}" && exit ;; esac
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. "$(dirname "${BASH_SOURCE[0]}")/kafka/clusters.sh"

start_clusters "$@"
urls=$(sed -n 's/^ *clients *//p' "$data/up.txt" | xargs | tr ' ' ,)
run_load TransactionBench.java --launcher "$root/ottla" --url "$urls"
