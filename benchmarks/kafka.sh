#!/usr/bin/env bash
# Compares Ottla with Apache Kafka. The script runs each workload of `ottla bench` on Kafka (3 controllers, 3 brokers,
# default settings) with Kafka's own client and on Ottla over HTTP, and prints the ratio. Both clusters stay up and each
# workload runs on one and then on the other, so that both see the same machine conditions. Both clusters are removed
# afterwards.
#   benchmarks/kafka.sh [Ottla cluster options] [-- load options]
#   benchmarks/kafka.sh -- --seconds 5 --repeat 5 --json ottla.json
#   KAFKA_VERSION=4.4.0   the Kafka version (default: the build's client version); Maven downloads each version once
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

version=${KAFKA_VERSION:-$(sed -n 's/.*<kafka.version>\(.*\)<.*/\1/p' "$root/pom.xml")}
libs=$root/.ottla/kafka-$version
controllers=($((base_port + 91)) $((base_port + 92)) $((base_port + 93)))
brokers=($((base_port + 94)) $((base_port + 95)) $((base_port + 96)))
quorum=1@127.0.0.1:${controllers[0]},2@127.0.0.1:${controllers[1]},3@127.0.0.1:${controllers[2]}
cluster=() load=()
while [ $# -gt 0 ] && [ "$1" != -- ]; do cluster+=("$1") && shift; done
if [ $# -gt 0 ]; then shift && load=("$@"); fi

fetch() {
  echo "fetching Apache Kafka $version" >&2
  rm -rf "$libs" "$libs.new"
  mkdir -p "$libs.new"
  cat >"$libs.new/pom.xml" <<POM
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.ottla.benchmarks</groupId><artifactId>kafka</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>$version</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>1.7.36</version></dependency>
  </dependencies>
</project>
POM
  (cd "$libs.new" && mvn -q -B dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$libs.new")
  mv "$libs.new" "$libs"
}

# Starts a JVM with Kafka's own flags. The JVM runs in the background, so it does not receive Ctrl-C.
kafka() { # MEMORY CLASS ARGUMENTS
  "$java" "-Xmx$1" "-Xms$1" -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 \
    -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "$libs/*" "${@:2}" >>"$data/kafka.log" 2>&1 &
  nodes+=($!)
}

configure() { # ID ROLE PORT LISTENER
  cat >"$data/$1.properties" <<CONF
node.id=$1
process.roles=$2
listeners=$4://127.0.0.1:$3
controller.listener.names=CONTROLLER
controller.quorum.voters=$quorum
log.dirs=$data/node-$1
default.replication.factor=3
min.insync.replicas=2
offsets.topic.replication.factor=3
CONF
}

# Runs a command in the background and waits for it, so that this script can handle signals in the meantime.
attended() {
  "$@" &
  load_pid=$!
  wait $load_pid
  load_pid=
}

nodes=() load_pid=
stop_kafka() {
  [ ${#nodes[@]} -gt 0 ] || return 0
  kill -9 "${nodes[@]}" 2>/dev/null || true # SIGKILL is sufficient, because Kafka's data is discarded.
  wait "${nodes[@]}" 2>/dev/null || true
  nodes=()
}

clean_up() {
  local status=$?
  trap - INT TERM
  if [ -n "$load_pid" ] && kill "$load_pid" 2>/dev/null; then wait "$load_pid" || true; fi
  stop_kafka
  "$root/ottla" down --data-dir "$data/ottla" >/dev/null 2>&1 || true
  if [ $status -eq 0 ] || [ $status -eq 130 ]; then rm -rf "$data"; else echo "failed; logs and data are in $data" >&2; fi
  exit $status
}

"$root/ottla" bench --help >/dev/null # This rebuilds outdated modules.
"$java" -cp "$root/.ottla/dist/cli.jar" "$root/benchmarks/kafka/FreePorts.java" "${controllers[@]}" "${brokers[@]}"
[ -d "$libs" ] || fetch
mkdir -p "$parent"
data=$(mktemp -d "$parent/kafka-XXXXXX")
trap clean_up EXIT
trap 'exit 130' INT TERM

attended "$root/ottla" up --data-dir "$data/ottla" --base-port "$base_port" "${cluster[@]}" >"$data/up.txt"
urls=$(sed -n 's/^ *clients *//p' "$data/up.txt" | xargs | tr ' ' ,)

all="1 2 3 101 102 103"
for id in 1 2 3; do
  configure $id controller "${controllers[id - 1]}" CONTROLLER
  configure 10$id broker "${brokers[id - 1]}" PLAINTEXT
done
for id in $all; do
  kafka 128m kafka.tools.StorageTool format --cluster-id 4L6g3nShT-eMCtK--X86sw --config "$data/$id.properties"
done
for pid in "${nodes[@]}"; do wait "$pid"; done
nodes=()
for id in $all; do kafka 1g kafka.Kafka "$data/$id.properties"; done

attended "$java" -Xmx1g -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "$root/.ottla/dist/cli.jar:$libs/*" \
  "$root/benchmarks/kafka/KafkaBench.java" "${load[@]}" --data "$data" --version-of-kafka "$version" \
  --bootstrap "127.0.0.1:${brokers[0]},127.0.0.1:${brokers[1]},127.0.0.1:${brokers[2]}" --url "$urls"
echo
echo "Ottla's nodes use $(resident_mib "$data/ottla") MiB of resident memory"
