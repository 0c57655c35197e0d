#!/usr/bin/env bash
# Compares the startup time, idle CPU usage and idle resident memory of Ottla and Apache Kafka. Each cluster has 3
# controllers, 3 brokers and one topic with 6 partitions and 3 replicas. The clusters run alternately, never at the same
# time. Kafka's storage is formatted before its time starts. A round takes about 3 minutes. The script needs Linux.
#   [ROUNDS=3] benchmarks/footprint.sh [options of `ottla up`]
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"
. "$root/benchmarks/kafka/clusters.sh"

kafka_heap='-Xmx512m -Xms32m'
settle_seconds=45
sample_seconds=15

now_ms() { date +%s%3N; }

# Prints the total CPU time, in clock ticks, of the nodes in the given directory.
cpu_ticks() {
  local file
  for file in "$1"/run/*.pid; do cat "/proc/$(cat "$file")/stat"; done | awk '{ticks += $14 + $15} END {print ticks}'
}

# Waits until the cluster has settled, and then records its startup time, CPU usage and resident memory.
measure() { # NAME DIRECTORY START_MS
  local before
  attended sleep $settle_seconds
  before=$(cpu_ticks "$2")
  attended sleep $sample_seconds
  echo "$3 $(($(cpu_ticks "$2") - before)) $(resident_mib "$2")" |
    awk -v ticks=$(($(getconf CLK_TCK) * sample_seconds)) '{print $1 / 1000, 100 * $2 / ticks, $3}' |
    tee -a "$data/$1.txt" | sed "s/^/$1: /" >&2
}

run_ottla() {
  local started url
  started=$(now_ms)
  attended "$root/ottla" up --data-dir "$data/ottla" --base-port "$base_port" "${cluster[@]}" >"$data/up.txt" 2>&1
  url=$(grep -o -m 1 'http://[^ /]*' "$data/up.txt" | head -n 1)
  curl -fsS -o /dev/null -H 'Content-Type: application/json' "$url/admin/topics" \
    -d '{"topic_name": "footprint", "partitions_count": 6, "replication_factor": 3}'
  measure ottla "$data/ottla" $(($(now_ms) - started))
  "$root/ottla" down --wipe --data-dir "$data/ottla" >/dev/null 2>&1
}

run_kafka() {
  local started
  format_kafka
  # The client starts before the nodes, so that its own start does not count as Kafka's.
  coproc client {
    exec "$java" -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "$libs/*" \
      "$root/benchmarks/kafka/FirstTopic.java" "127.0.0.1:${brokers[0]}"
  }
  load_pid=$!
  read -r -u "${client[0]}"
  started=$(now_ms)
  launch_kafka
  read -r -u "${client[0]}"
  measure kafka "$data" $(($(now_ms) - started))
  stop_kafka
  attended sleep 2
  rm -rf "$data"/node-* "$data/run"
}

median() { # NAME COLUMN
  cut -d ' ' -f "$2" "$data/$1.txt" | sort -n | awk '{v[NR] = $1} END {print (v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2}'
}

row() { # TITLE COLUMN
  awk -v title="$1" -v ottla="$(median ottla "$2")" -v kafka="$(median kafka "$2")" \
    'BEGIN {printf "| %s | %.1f | %.1f | %.2f |\n", title, ottla, kafka, ottla / kafka}'
}

prepare "$@"
for ((round = 0; round < ${ROUNDS:-3}; round++)); do
  run_ottla
  run_kafka
done
echo "| Median | Ottla | Kafka $version | Ottla ÷ Kafka |"
echo '|---|---|---|---|'
row 'Start, until a topic with 3 replicas is created (s)' 1
row "CPU usage, $settle_seconds s after the start (% of one core)" 2
row 'Resident memory (MiB)' 3
