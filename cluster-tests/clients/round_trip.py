"""Creates a topic, then produces and consumes a record with the generated client. The argument is a broker URL."""
import sys

import openapi_client as ottla

client = ottla.ApiClient(ottla.Configuration(host=sys.argv[1]))
consumers = ottla.ConsumersApi(client)
ottla.MetadataApi(client).create_topic_short(ottla.CreateTopicRequest(topic_name="python"))
sent = ottla.ProduceRecord(key="user-7", value={"amount": 12})
ottla.RecordsApi(client).produce("python", ottla.ProduceRequest(records=[sent]))
consumers.create_consumer("python", ottla.CreateConsumerRequest(
    name="reader", format="json", auto_offset_reset="earliest"))
consumers.subscribe("python", "reader", ottla.SubscriptionRequest(topics=["python"]))
records = consumers.poll("python", "reader", timeout=10_000)
consumers.delete_consumer("python", "reader")
assert [record.value for record in records] == [{"amount": 12}], records
