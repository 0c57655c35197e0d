"""The test client for kafka-python. README.md describes the commands."""
import sys

from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer
from kafka.admin import ConfigResource, NewTopic

SETTINGS = {"bootstrap_servers": sys.argv[1].split(",")}
admin = KafkaAdminClient(**SETTINGS)


def create(topic, count):
    admin.create_topics([NewTopic(topic, int(count), 1)])


def partitions(topic):
    print(len(admin.describe_topics([topic])[0]["partitions"]))


def alter(topic, name, value):
    ((error, message, *_),) = admin.alter_configs([ConfigResource("topic", topic, {name: value})]).resources
    if error:
        raise RuntimeError(f"AlterConfigs failed with error {error}: {message}")


def config(topic, name):
    (response,) = admin.describe_configs([ConfigResource("topic", topic)])
    print(next(entry[1] for entry in response.resources[0][4] if entry[0] == name))


def produce(topic, codec, first, count):
    producer = KafkaProducer(**SETTINGS, compression_type=codec, enable_idempotence=True, acks="all")
    results = [producer.send(topic, (f"value-{n}." * 200).encode(), f"key-{n}".encode(), [("codec", codec.encode())])
               for n in range(int(first), int(first) + int(count))]
    for result in results:
        result.get()
    producer.close()


def consume(topic, group, count):
    consumer = KafkaConsumer(topic, **SETTINGS, group_id=group, auto_offset_reset="earliest", enable_auto_commit=False)
    for _ in range(int(count)):
        record = next(consumer)
        ((name, value),) = record.headers
        print(record.partition, record.offset, record.key.decode(), f"{name}={value.decode()}", record.value.decode())
    consumer.commit()
    consumer.close()


def groups():
    for group, *_ in admin.list_consumer_groups():
        print(group)


def delete(topic):
    admin.delete_topics([topic])


for line in sys.stdin:
    command, *arguments = line.split()
    globals()[command](*arguments)
    print("done", flush=True)
