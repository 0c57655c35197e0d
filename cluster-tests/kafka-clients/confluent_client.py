"""The test client for confluent-kafka (librdkafka). README.md describes the commands.

The second argument is the consumer's group.protocol.
"""
import sys

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource, NewTopic

SETTINGS = {"bootstrap.servers": sys.argv[1]}
admin = AdminClient(SETTINGS)
transactional = None


def result(futures):
    (future,) = futures.values()
    return future.result()


def create(topic, count):
    result(admin.create_topics([NewTopic(topic, int(count), 1)]))


def partitions(topic):
    print(len(admin.list_topics(topic).topics[topic].partitions))


def alter(topic, name, value):
    entry = ConfigEntry(name, value, incremental_operation=AlterConfigOpType.SET)
    result(admin.incremental_alter_configs([ConfigResource("topic", topic, incremental_configs=[entry])]))


def config(topic, name):
    print(result(admin.describe_configs([ConfigResource("topic", topic)]))[name].value)


def delivered(error, _):
    if error:
        raise KafkaException(error)


def produce(topic, codec, first, count):
    producer = Producer({**SETTINGS, "compression.type": codec, "enable.idempotence": True})
    for n in range(int(first), int(first) + int(count)):
        producer.produce(topic, f"value-{n}." * 200, f"key-{n}", headers={"codec": codec}, on_delivery=delivered)
    producer.flush()


def consume(topic, group, count):
    consumer = Consumer({**SETTINGS, "group.id": group, "group.protocol": sys.argv[2],
                         "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe([topic])
    for _ in range(int(count)):
        record = consumer.poll()
        if record.error():
            raise KafkaException(record.error())
        ((name, value),) = record.headers()
        print(record.partition(), record.offset(), record.key().decode(), f"{name}={value.decode()}",
              record.value().decode())
    consumer.commit(asynchronous=False)
    consumer.close()


def groups():
    for group in admin.list_consumer_groups().result().valid:
        print(group.group_id)


def delete(topic):
    result(admin.delete_topics([topic]))


def init(transactional_id):
    global transactional
    transactional = Producer({**SETTINGS, "transactional.id": transactional_id})
    transactional.init_transactions()


def begin():
    transactional.begin_transaction()


def send(topic, partition, n):
    transactional.produce(topic, f"value-{n}." * 200, f"key-{n}", int(partition), headers={"codec": "none"},
                          on_delivery=delivered)
    transactional.flush()


def offset(topic, group, value):
    consumer = Consumer({**SETTINGS, "group.id": group})
    transactional.send_offsets_to_transaction([TopicPartition(topic, 0, int(value))],
                                              consumer.consumer_group_metadata())
    consumer.close()


def commit():
    try:
        transactional.commit_transaction()
        print("committed")
    except KafkaException as e:
        if e.args[0].code() != KafkaError._FENCED:
            raise
        print("fenced")


def abort():
    transactional.abort_transaction()


for line in sys.stdin:
    command, *arguments = line.split()
    globals()[command](*arguments)
    print("done", flush=True)
