package io.ottla.broker.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.webhook.WebhookSender;
import io.ottla.broker.records.decode.DecodeFixtures;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.record.Record;
import io.ottla.common.security.Caller;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A subscription on the production coordinator, whose topic has an Avro record. */
class PushDecodingTest {
  private static final QueueOwner OWNER =
      new QueueOwner("User:amy", List.of(), "10.0.0.1", QueueOwner.Account.EXTERNAL);

  private final SimQueueBroker broker = new SimQueueBroker(new QueueRules(), new QueueOwners(OwnerFixtures.SECURED) {
    @Override
    protected boolean mayPost(QueueDefinition subscription, MetadataImage image) {
      return true;
    }
  });
  private final List<String> posted = new ArrayList<>();

  private void subscribe(boolean typed, @Nullable Boolean decode) {
    broker.change(DecodeFixtures.orderSchema("work-value").toArray(MetadataRecord[]::new));
    if (typed) {
      broker.change(DecodeFixtures.typed(SimTopics.WORK));
    }
    broker.webhooks = (_, _, content, message) -> {
      posted.add(message.deliveryCount() + " " + DecodeFixtures.text(content.decoded().value()));
      return new WebhookSender.Result(204, "", 0);
    };
    broker.topics.append(SimTopics.WORK, 0, new Record(0, 0, null, DecodeFixtures.order(7), List.of()));
    Webhook webhook = new Webhook("https://example.com/", 1_000, Webhook.State.ACTIVE, "", null, 0).decoding(decode);
    broker.put(broker.define("hook", new QueueSettings(6_000, 1, List.of(), null, 10), webhook).ownedBy(OWNER));
  }

  private void runSeconds(int seconds) {
    for (int step = 0; step < 2 * seconds; step++) {
      broker.round();
      broker.runTasks();
      while (broker.log.uncommitted() > 0) {
        broker.log.commitAll();
        broker.runTasks();
      }
      broker.timeMs += 500;
    }
  }

  @ParameterizedTest
  @CsvSource({"true,,true", "true,false,false", "false,,false", "false,true,true"})
  void theTopicAndTheSettingSelectDecoding(boolean typed, @Nullable Boolean decode, boolean decoded) {
    subscribe(typed, decode);
    runSeconds(3);
    assertThat(posted).containsExactly("1 " + (decoded ? DecodeFixtures.orderJson(7) : "stored"));
  }

  @Test
  void theOwnersAclsApply() {
    List<Caller> readers = new ArrayList<>();
    broker.mayReadSchema = (reader, _) -> !readers.add(reader);
    subscribe(true, null);
    runSeconds(3);
    assertThat(readers).containsExactly(OWNER.caller());
    assertThat(posted).singleElement().asString().startsWith("1 Not authorized");
  }

  @Test
  void aTemporaryFailureUsesNoDelivery() {
    broker.mayReadSchema = (_, _) -> {
      throw ErrorCode.CONTROLLER_NOT_AVAILABLE.exception("The ACLs may be out of date.");
    };
    subscribe(true, null);
    runSeconds(30);
    assertThat(posted).isEmpty();
    broker.mayReadSchema = (_, _) -> true;
    runSeconds(3);
    assertThat(posted).containsExactly("1 " + DecodeFixtures.orderJson(7));
  }
}
