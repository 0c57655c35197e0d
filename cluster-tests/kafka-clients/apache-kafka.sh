#!/usr/bin/env bash
# Runs one Apache Kafka node on loopback in the foreground, so that the tests can be checked against Kafka itself.
#   cluster-tests/kafka-clients/apache-kafka.sh [PORT [CONTROLLER_PORT [SASL_PORT]]]
# The default ports are 29092 and the next two ports. Each start deletes the data of the previous start on the same
# port. Clients of PORT are super users, and clients of SASL_PORT authenticate with SCRAM.
set -euo pipefail
cd "$(dirname "$0")/../.."

port=${1:-29092}
controller_port=${2:-$((port + 1))}
sasl_port=${3:-$((controller_port + 1))}
data=$PWD/cluster-tests/target/apache-kafka-$((port))
java=("${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC
  -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "$PWD/.ottla/kafka-clients/kafka/*")

cluster-tests/kafka-clients/install.sh kafka
rm -rf "$data"
mkdir -p "$data"
cat >"$data/server.properties" <<END
process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://127.0.0.1:$port,CONTROLLER://127.0.0.1:$controller_port,SASL_PLAINTEXT://127.0.0.1:$sasl_port
sasl.enabled.mechanisms=SCRAM-SHA-256
listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT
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
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
share.coordinator.state.topic.num.partitions=4
group.share.min.record.lock.duration.ms=1000
group.share.min.heartbeat.interval.ms=500
group.share.heartbeat.interval.ms=500
END
"${java[@]}" kafka.tools.StorageTool format --cluster-id ApacheKafkaForTestsAAA --config "$data/server.properties" >&2
echo "starting Apache Kafka on 127.0.0.1:$port" >&2
exec "${java[@]}" kafka.Kafka "$data/server.properties"
