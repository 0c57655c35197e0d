#!/usr/bin/env bash
# Runs one Apache Kafka node on loopback in the foreground, so that the tests can be checked against Kafka itself.
#   cluster-tests/kafka-clients/apache-kafka.sh [PORT [CONTROLLER_PORT]]
# The default ports are 29092 and the next port. Each start deletes the data of the previous start on the same port.
set -euo pipefail
cd "$(dirname "$0")/../.."

port=${1:-29092}
controller_port=${2:-$((port + 1))}
data=$PWD/cluster-tests/target/apache-kafka-$((port))
java=("${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC
  -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "$PWD/.ottla/kafka-clients/kafka/*")

cluster-tests/kafka-clients/install.sh kafka
rm -rf "$data"
mkdir -p "$data"
cat >"$data/server.properties" <<END
process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://127.0.0.1:$port,CONTROLLER://127.0.0.1:$controller_port
controller.listener.names=CONTROLLER
controller.quorum.voters=1@127.0.0.1:$controller_port
log.dirs=$data/logs
auto.create.topics.enable=false
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS
offsets.topic.replication.factor=1
offsets.topic.num.partitions=4
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
group.initial.rebalance.delay.ms=0
END
"${java[@]}" kafka.tools.StorageTool format --cluster-id ApacheKafkaForTestsAAA --config "$data/server.properties" >&2
echo "starting Apache Kafka on 127.0.0.1:$port" >&2
exec "${java[@]}" kafka.Kafka "$data/server.properties"
