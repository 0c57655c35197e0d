package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.TopicOrigin;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The items of a batch form one entry, and each item sees the earlier ones. */
class TopicBatchTest {
  private final ClusterControl control =
      new ClusterControl(ControlSettings.of("c1", new TreeMap<>(), 3_000), new SecureRandomSource());

  @BeforeEach
  void registerBrokers() {
    control.activate(0);
    append(List.of(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4)));
    for (int id = 1; id <= 3; id++) {
      append(List.of(new MetadataRecord.RegisterBroker(id, new UUID(0, id), List.of(new UUID(1, id)),
          List.of(new Endpoint(Endpoint.CLIENT, "broker-" + id, 8080)), null, MetadataLevel.FEATURES)));
      append(List.of(MetadataRecord.BrokerChange.unfence(id, control.speculative().index())));
    }
  }

  private void append(List<MetadataRecord> records) {
    control.appended(control.speculative().index() + 1, 1, records, 0);
  }

  private List<AdminResponse> commit(List<AdminRequest<?>> requests) {
    Decision<List<AdminResponse>> decision = control.administerAll(requests);
    append(decision.records());
    return decision.value().orElseThrow();
  }

  private CreateTopicRequest create(String name, int partitions) {
    return new CreateTopicRequest(name, partitions, 1, null, Map.of(), false).withId(UUID.randomUUID(),
        control.speculative().index());
  }

  private static List<AdminRequest<?>> thirty(IntFunction<AdminRequest<?>> request) {
    return IntStream.range(0, 30).mapToObj(request).toList();
  }

  @Test
  void theTopicsAreSpreadOverTheBrokersAndARetryChangesNothing() {
    List<AdminRequest<?>> requests = thirty(i -> create("t" + i, 1));
    List<AdminResponse> responses = commit(requests);

    assertThat(responses).hasSize(30).allMatch(one -> one.metadataIndex() == control.speculative().index());
    assertThat(control.speculative().topics().stream()
        .collect(Collectors.groupingBy(topic -> topic.partitions().getFirst().leader(), Collectors.counting())))
        .isEqualTo(Map.of(1, 10L, 2, 10L, 3, 10L));
    assertThat(control.administerAll(requests).records()).isEmpty();
    assertThat(control.administerAll(requests).value()).contains(responses);
  }

  @Test
  void aConflictBetweenItemsOrTooManyRecordsRejectTheWholeBatch() {
    commit(List.of(create("old", 1)));
    Map.<ErrorCode, List<AdminRequest<?>>>of(ErrorCode.TOPIC_EXISTS, List.of(create("a", 1), create("a", 1)),
        ErrorCode.INVALID_TOPIC_NAME, List.of(create("a.b", 1), create("a_b", 1)),
        ErrorCode.UNKNOWN_TOPIC, List.of(new DeleteTopicRequest("old"), new DeleteTopicRequest("old")),
        ErrorCode.INVALID_REQUEST, List.of(create("a", 600), create("b", 600))).forEach((code, requests) -> {
          assertThat(control.administerAll(requests).error()).contains(code);
          assertThat(control.administerAll(requests).records()).isEmpty();
        });
  }

  @Test
  void aLateRetryDoesNotRecreateDeletedTopicsAndTheirSuccessorsAreFenced() {
    List<AdminRequest<?>> first = thirty(i -> create("a" + i, 1));
    for (String prefix : List.of("a", "b", "c", "d", "e")) { // more names than the metadata keeps
      commit(prefix.equals("a") ? first : thirty(i -> create(prefix + i, 1)));
      commit(thirty(i -> new DeleteTopicRequest(prefix + i)));
    }
    assertThat(control.administerAll(first).error()).contains(ErrorCode.STALE_TOPIC_ID);

    long index = commit(thirty(i -> create("a" + i, 1))).getFirst().metadataIndex();
    assertThat(control.speculative().topics()).hasSize(30).map(topic -> TopicOrigin.of(control.speculative(), topic))
        .allMatch(origin -> origin.firstLeaderEpoch() > 0 && origin.metadataIndex() == index);
  }
}
