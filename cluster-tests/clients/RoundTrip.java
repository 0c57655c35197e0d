import java.util.List;
import java.util.Map;
import org.openapitools.client.ApiClient;
import org.openapitools.client.api.ConsumersApi;
import org.openapitools.client.api.MetadataApi;
import org.openapitools.client.api.RecordsApi;
import org.openapitools.client.model.CreateConsumerRequest;
import org.openapitools.client.model.CreateConsumerRequest.FormatEnum;
import org.openapitools.client.model.CreateTopicRequest;
import org.openapitools.client.model.ProduceRecord;
import org.openapitools.client.model.ProduceRequest;
import org.openapitools.client.model.Record;
import org.openapitools.client.model.SubscriptionRequest;

/** Creates a topic, then produces and consumes a record with the generated client. The argument is a broker URL. */
public final class RoundTrip {
  private RoundTrip() {
  }

  public static void main(String[] arguments) throws Exception {
    ApiClient client = new ApiClient();
    client.updateBaseUri(arguments[0]);
    ConsumersApi consumers = new ConsumersApi(client);
    new MetadataApi(client).createTopicShort(new CreateTopicRequest().topicName("java"));
    ProduceRecord sent = new ProduceRecord().key("user-7").value(Map.of("amount", 12));
    new RecordsApi(client).produce("java", new ProduceRequest().records(List.of(sent)), null, null, null, null,
        "round-trip", null, null, null, null, null);
    String events = new RecordsApi(client).searchRecords("java", null, null, null, null, null, null, null, null, null,
        null, null, null, null, null);
    if (!events.contains("{\"amount\":12}")) {
      throw new AssertionError("found " + events);
    }
    consumers.createConsumer("java",
        new CreateConsumerRequest().name("reader").format(FormatEnum.JSON).autoOffsetReset("earliest"));
    consumers.subscribe("java", "reader", new SubscriptionRequest().topics(List.of("java")));
    List<Record> records = consumers.poll("java", "reader", 10_000, null, null, null, null, null, null);
    consumers.deleteConsumer("java", "reader");
    if (records.size() != 1 || !Map.of("amount", 12).equals(records.get(0).getValue())) {
      throw new AssertionError("read " + records);
    }
  }
}
