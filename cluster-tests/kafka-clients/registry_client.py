"""The test client for the serializers of confluent-kafka. README.md describes the arguments and commands."""
import os
import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

SERVERS, URL, ID_LOCATION = sys.argv[1:]
registry = SchemaRegistryClient({"url": URL})


def order_class():
    """Returns the class that protoc would generate. The serializer registers its descriptor, not a text."""
    field = descriptor_pb2.FieldDescriptorProto
    file = descriptor_pb2.FileDescriptorProto(name="order.proto", package="shop", syntax="proto3")
    order = file.message_type.add(name="Order")
    order.field.add(name="id", number=1, type=field.TYPE_INT32, label=field.LABEL_OPTIONAL)
    order.field.add(name="note", number=2, type=field.TYPE_STRING, label=field.LABEL_OPTIONAL)
    pool = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(file.SerializeToString())
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order"))


Order = order_class()


def schema(file):
    with open(os.path.join(os.path.dirname(__file__), "schemas", file), encoding="utf-8") as text:
        return text.read()


def serializer(kind):
    settings = {"schema.id.serializer": header_schema_id_serializer} if ID_LOCATION == "header" else {}
    if kind == "AVRO":
        return AvroSerializer(registry, schema("order.avsc"), conf=settings)
    if kind == "JSON":
        return JSONSerializer(schema("order.json"), registry, conf=settings)
    serialize = ProtobufSerializer(Order, registry, settings)
    return lambda order, context: serialize(Order(**order), context)


def deserializer(kind):
    if kind == "AVRO":
        return AvroDeserializer(registry)
    if kind == "JSON":
        return JSONDeserializer(None, schema_registry_client=registry)
    deserialize = ProtobufDeserializer(Order, schema_registry_client=registry)

    def as_dict(value, context):
        order = deserialize(value, context)
        return {"id": order.id, "note": order.note}

    return as_dict


def write(kind, topic, number, note):
    context = SerializationContext(topic, MessageField.VALUE, [])
    value = serializer(kind)({"id": int(number), "note": note}, context)
    errors = []
    producer = Producer({"bootstrap.servers": SERVERS})
    producer.produce(topic, value, headers=context.headers, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    if errors[0]:
        raise KafkaException(errors[0])


def read(kind, topic, count):
    deserialize = deserializer(kind)
    consumer = Consumer({"bootstrap.servers": SERVERS, "group.id": topic, "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, 0, 0)])
    for _ in range(int(count)):
        record = consumer.poll()
        if record.error():
            raise KafkaException(record.error())
        order = deserialize(record.value(), SerializationContext(topic, MessageField.VALUE, record.headers()))
        print(order["id"], order["note"])
    consumer.close()


for line in sys.stdin:
    command, *arguments = line.split()
    globals()[command](*arguments)
    print("done", flush=True)
