#!/usr/bin/env bash
# Measures the messages that workers receive and acknowledge per second, in three parts:
#   http      Ottla's queues over HTTP, compared with Apache Kafka's share groups
#   share     Kafka's share consumer against Ottla, compared with the same consumer against Apache Kafka
#   ordered   an Ottla queue that is ordered by key, compared with an unordered queue of the same messages
# Each cluster has 3 controllers and 3 brokers, and topics have replication factor 3. The script applies load to one
# cluster at a time, in alternating rounds, and prints the medians as Markdown tables. It fails unless every message is
# acknowledged exactly once.
# With --memory, the script starts only Ottla, and prints the live heap and the threads of its brokers with a large
# backlog and many waiting workers. Linux only.
#   benchmarks/queues.sh [Ottla cluster options] [-- load options]
#   benchmarks/queues.sh -- --parts share,ordered --batches 100 --warmup 60
#   benchmarks/queues.sh --memory [Ottla cluster options] [-- load options]     writes more than 3 GB
# Load options, with their defaults:
#   --parts http,share,ordered
#   --keys 1000            the number of keys in the part `ordered`
#   --size 100             the size of a message in bytes
#   --partitions 6         the number of partitions of each topic
#   --batches 1,100        the limits for the messages that a worker receives at a time
#   --workers 24           the number of workers; Kafka balances them best if it is a multiple of the partitions
#   --seconds 3            the approximate duration of one run
#   --rounds 5             the number of measured runs of each workload
#   --warmup 45            the seconds of load on each cluster before the first measurement of a part
#   --backlog 10000000     with --memory, the number of messages
#   --waiting 2000         with --memory, the number of waiting workers
# Environment:
#   KAFKA_VERSION=4.4.0    the Kafka version (default: the build's client version); Maven downloads it once
set -euo pipefail
case " $* " in *" --help "*) sed -n '2,/^set /s/^# \{0,1\}//p' "${BASH_SOURCE[0]}" && exit ;; esac
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. "$(dirname "${BASH_SOURCE[0]}")/kafka/clusters.sh"

if [ "${1:-}" = --memory ]; then
  start_ottla "${@:2}"
  load+=(--memory)
elif [[ " $* " == *" --parts ordered "* ]]; then
  start_ottla "$@"
else
  start_clusters "$@"
fi
urls=$(sed -n 's/^ *clients *//p' "$data/up.txt" | xargs | tr ' ' ,)
run_load QueueBench.java --launcher "$root/ottla" --url "$urls"
