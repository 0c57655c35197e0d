#!/usr/bin/env bash
# Compares Ottla's Kafka listener with Apache Kafka, using Kafka's Java client and performance tools for both. Each
# cluster has 3 controllers and 3 brokers; topics have replication factor 3, and producers use acks=all. The script
# prints Markdown tables of throughput, end-to-end latency, the write gap after a leader is killed, and the memory that
# idle consumers need. It applies load to one cluster at a time, in alternating rounds, and reports medians. Linux only.
#   benchmarks/kafka-protocol.sh [Ottla cluster options] [-- load options]     about 15 minutes
#   benchmarks/kafka-protocol.sh -- --quick                                    about 5 minutes
#   benchmarks/kafka-protocol.sh -- --parts throughput --seconds 10 --rounds 5 --sizes 100
# Load options, with their defaults and in parentheses their values with --quick:
#   --parts memory,throughput,latency,failover
#   --seconds 5 (3)            the duration of one producer or latency run
#   --rounds 7 (3)             the number of measured runs of each workload
#   --warmup 60 (15)           the seconds of load on each cluster before throughput or latency is measured
#   --kills 3 (1)              the number of leaders to kill in each cluster
#   --sizes 100,1024           the record sizes in bytes
#   --partitions 6             the number of partitions of each topic
#   --rate 500                 the records per second in a latency run
#   --idle-consumers 2000
#   --producer KEY=VALUE       a setting for ProducerPerformance, such as batch.size=131072; repeatable
# Environment:
#   KAFKA_VERSION=4.4.0        the Kafka version (default: the build's client version); Maven downloads it once
set -euo pipefail
case " $* " in *" --help "*) sed -n '2,/^set /s/^# \{0,1\}//p' "${BASH_SOURCE[0]}" && exit ;; esac
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. "$(dirname "${BASH_SOURCE[0]}")/kafka/clusters.sh"

start_clusters --set group.initial.rebalance.delay.ms=0 "$@"
run_load ProtocolBench.java --launcher "$root/ottla"
