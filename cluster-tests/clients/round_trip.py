"""Produces, reads, searches and tails records with the generated client. The argument is a broker URL."""

import json
import sys

import openapi_client as ottla

TOPIC = "python"
BODY = {"amount": 12}
ENVELOPED = {"city": "Plzeň"}


def expect_both(values: list[object]) -> None:
    assert values == [BODY, ENVELOPED], values


def read(records: ottla.RecordsApi) -> None:
    expect_both([record.value for record in records.read_records(TOPIC, "0", offset="earliest")])
    events = [json.loads(line) for line in records.search_records(TOPIC).splitlines() if line]
    expect_both([event["value"] for event in events if event["event"] == "hit"])


def tail(records: ottla.RecordsApi, consumers: ottla.ConsumersApi) -> None:
    for text in (
        records.tail_partition(TOPIC, "0", offset="earliest", follow=False),
        records.tail_topic(TOPIC, offset="earliest", follow=False),
        consumers.tail_group("python-tail", TOPIC, commit="auto", offset="earliest", max_records=2),
    ):
        lines = [json.loads(line) for line in text.splitlines() if line]
        expect_both([line["value"] for line in lines if "value" in line])


def consume(consumers: ottla.ConsumersApi) -> None:
    settings = {"name": "reader", "format": "json", "auto.offset.reset": "earliest"}
    consumers.create_consumer("python", ottla.CreateConsumerRequest.model_validate(settings))
    consumers.subscribe("python", "reader", ottla.SubscriptionRequest(topics=[TOPIC]))
    expect_both([record.value for record in consumers.poll("python", "reader", timeout=10_000)])
    consumers.delete_consumer("python", "reader")


def main(url: str) -> None:
    client = ottla.ApiClient(ottla.Configuration(host=url))
    records = ottla.RecordsApi(client)
    consumers = ottla.ConsumersApi(client)
    ottla.MetadataApi(client).create_topic_short(ottla.CreateTopicRequest(topic_name=TOPIC, partitions_count=1))
    records.produce_body(TOPIC, body=BODY)
    records.produce(TOPIC, ottla.ProduceRequest(records=[ottla.ProduceRecord(key="user-7", value=ENVELOPED)]))
    read(records)
    tail(records, consumers)
    consume(consumers)


main(sys.argv[1])
