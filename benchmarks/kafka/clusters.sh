# shellcheck shell=bash
# The scripts that compare Ottla with Apache Kafka source this file after common.sh. It starts a cluster of each with
# 3 controllers and 3 brokers, and removes both when the script exits.

version=${KAFKA_VERSION:-$(sed -n 's/.*<kafka.version>\(.*\)<.*/\1/p' "$root/pom.xml")}
libs=$root/.ottla/kafka-$version
controllers=($((base_port + 101)) $((base_port + 102)) $((base_port + 103)))
brokers=($((base_port + 104)) $((base_port + 105)) $((base_port + 106)))
quorum=1@127.0.0.1:${controllers[0]},2@127.0.0.1:${controllers[1]},3@127.0.0.1:${controllers[2]}
cluster=() load=() load_pid=
kafka_heap='-Xmx1g -Xms1g'

# The performance tools need only libraries that the server needs too.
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
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>$version</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>1.7.36</version></dependency>
  </dependencies>
</project>
POM
  (cd "$libs.new" && mvn -q -B dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$libs.new")
  mv "$libs.new" "$libs"
}

# Writes a Kafka node's settings, and a file with the arguments of its JVM, which include Kafka's own GC flags. A
# benchmark that kills the node restarts it from that file.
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
# Kafka deletes the files of a deleted topic promptly, instead of during a later measurement.
log.segment.delete.delay.ms=500
group.initial.rebalance.delay.ms=0
# A share group may shorten its heartbeat interval, so that its members get their assignments sooner.
group.share.min.heartbeat.interval.ms=200
CONF
  cat >"$data/$1.args" <<ARGS
$kafka_heap -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35
-Dorg.slf4j.simpleLogger.defaultLogLevel=warn
-cp "$(printf '%s:' "$libs"/*.jar)"
kafka.Kafka "$data/$1.properties"
ARGS
}

format_kafka() {
  local id pid formatting=()
  for id in 1 2 3; do
    configure $id controller "${controllers[id - 1]}" CONTROLLER
    configure 10$id broker "${brokers[id - 1]}" PLAINTEXT
  done
  for id in 1 2 3 101 102 103; do
    "$java" -Xmx128m -XX:TieredStopAtLevel=1 -cp "$libs/*" kafka.tools.StorageTool format \
      --cluster-id 4L6g3nShT-eMCtK--X86sw --config "$data/$id.properties" >>"$data/kafka.log" 2>&1 &
    formatting+=($!)
  done
  for pid in "${formatting[@]}"; do wait "$pid"; done
}

launch_kafka() {
  local id
  mkdir -p "$data/run"
  for id in 1 2 3 101 102 103; do
    "$java" "@$data/$id.args" >>"$data/kafka.log" 2>&1 &
    echo $! >"$data/run/$id.pid"
    disown
  done
}

start_kafka() {
  format_kafka
  launch_kafka
}

# Runs a command in the background and waits for it, so that the script can handle signals in the meantime.
attended() {
  "$@" &
  load_pid=$!
  wait $load_pid
  load_pid=
}

# SIGKILL is sufficient, because Kafka's data is discarded. The ID of a process that has exited may be in use again.
stop_kafka() {
  local file pid
  for file in "$data"/run/*.pid; do
    pid=$(cat "$file" 2>/dev/null) || continue
    case $(ps -ww -o args= -p "$pid") in *"@$data/"*) kill -9 "$pid" || true ;; esac
  done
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

# Splits the script's arguments at -- into options of `ottla up` and options of the load generator. Builds
# Ottla, fetches Kafka, and sets $data to the directory for both clusters.
prepare() {
  while [ $# -gt 0 ] && [ "$1" != -- ]; do cluster+=("$1") && shift; done
  if [ $# -gt 0 ]; then shift && load=("$@"); fi
  "$root/ottla" bench --help >/dev/null # This rebuilds outdated modules.
  train
  "$java" -cp "$root/.ottla/dist/cli.jar" "$root/benchmarks/kafka/FreePorts.java" "${controllers[@]}" "${brokers[@]}"
  [ -f "$libs/kafka-tools-$version.jar" ] || fetch
  mkdir -p "$parent"
  data=$(mktemp -d "$parent/kafka-XXXXXX")
  trap clean_up EXIT
  trap 'exit 130' INT TERM
}

start_ottla() {
  prepare "$@"
  attended "$root/ottla" up --data-dir "$data/ottla" --base-port "$base_port" "${cluster[@]}" >"$data/up.txt"
}

start_clusters() {
  start_ottla "$@"
  start_kafka
}

run_load() { # SOURCE_FILE OPTIONS
  attended "$java" -Xmx1g -Dorg.slf4j.simpleLogger.defaultLogLevel=error -cp "$root/.ottla/dist/cli.jar:$libs/*" \
    "$root/benchmarks/kafka/$1" "${load[@]}" --data "$data" --version-of-kafka "$version" \
    --bootstrap "127.0.0.1:${brokers[0]},127.0.0.1:${brokers[1]},127.0.0.1:${brokers[2]}" "${@:2}"
}
