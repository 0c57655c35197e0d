package io.ottla.broker.http.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.golden.GoldenFile;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.broker.transaction.core.TransactionState;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.wire.replica.BrokerIdentity;
import io.ottla.common.wire.replica.ReplicaCalls;
import io.ottla.common.wire.replica.UsageMessages;
import java.lang.reflect.Field;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** During a rolling upgrade, this build exchanges the stored requests and responses with released builds. */
class InterBrokerGoldenTest {

  @Test
  void everyRequestAndResponseHasItsReleasedForm() throws Exception {
    GoldenFile golden = GoldenFile.open("inter-broker.txt");
    try (StreamPeer peer = new StreamPeer()) {
      new CoordinatorSamples(new CoordinatorExchanges(golden, peer)).check();
    }
    new ReplicaSamples(golden).check();
    QuerySamples.check(golden);
    golden.encoded("probe request and response", ReplicaCalls.probeBody(103).array());
    golden.checkJson("identity request and response", new BrokerIdentity("c1", 103, 7));
    constants(golden, "error code", ErrorCode.class);
    constants(golden, "group state", GroupDescription.State.class);
    constants(golden, "group phase", GroupDescription.Phase.class);
    constants(golden, "settlement", Settlement.Action.class);
    constants(golden, "transaction state", TransactionState.class);
    constants(golden, "usage detail", UsageMessages.Detail.class);
    routes(golden);
    // The first four calls never leave their broker, and a plain outcome is sent as an append response.
    golden.verify(GroupCall.Local.class, GroupCall.StageKafkaOffsets.class, GroupCall.ListShareGroups.class,
        TransactionCall.FromClient.class, GuardedOutcome.Plain.class);
  }

  private static <E extends Enum<E>> void constants(GoldenFile golden, String name, Class<E> type) {
    for (E constant : type.getEnumConstants()) {
      golden.checkJson(name + " " + constant.name(), constant);
    }
  }

  /**
   * A route's entry ties its number to its name, with which the names of its samples start. The entry has the form of
   * the path to which release 0.4.0 posts a request after a rejected upgrade.
   */
  private static void routes(GoldenFile golden) throws IllegalAccessException {
    for (Field route : ReplicaCalls.class.getFields()) {
      String name = route.getName().toLowerCase(Locale.ROOT).replace('_', '-');
      golden.encoded("route " + route.getInt(null), ("/replica/v1/" + name).getBytes(UTF_8));
      boolean oneWay = route.getInt(null) == ReplicaCalls.REPORT;
      assertThat(golden.names().stream().filter(sample -> sample.startsWith(name + " "))).as("samples of %s", name)
          .anyMatch(sample -> sample.contains(" request")).anyMatch(sample -> oneWay || sample.contains(" response"));
    }
  }
}
