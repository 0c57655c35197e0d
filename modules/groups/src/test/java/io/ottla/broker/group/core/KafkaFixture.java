package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.group.core.ClassicMessages.Join;
import io.ottla.broker.group.core.ClassicMessages.Joined;
import io.ottla.broker.group.core.ClassicMessages.Protocol;
import io.ottla.broker.group.core.ClassicMessages.Sender;
import io.ottla.broker.group.core.ClassicMessages.Sync;
import io.ottla.broker.group.core.ClassicMessages.Synced;
import io.ottla.broker.group.core.ConsumerHeartbeats.Heartbeat;
import io.ottla.broker.group.core.ConsumerHeartbeats.Reply;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Adds the requests of Kafka clients to {@link GroupFixture}. */
class KafkaFixture extends GroupFixture {
  static final int SESSION_MS = 2_000;
  static final int REBALANCE_MS = 5_000;

  KafkaGroupSettings kafkaSettings = new KafkaGroupSettings(0, 1_000, 60_000, 500);
  MemberSettings user = new MemberSettings(false, new TreeMap<>());
  String protocolType = ConsumerEmbedding.PROTOCOL_TYPE;
  List<String> assignors = List.of("range");

  /** Encodes a subscription in version 1. */
  static Opaque subscription(Topics topics, Collection<TopicIdPartition> owned, String... names) {
    byte[] start = ConsumerEmbedding.writeSubscription(List.of(names)).bytes();
    byte[] partitions = ConsumerEmbedding.writeAssignment(owned.stream()
        .map(one -> new TopicPartition(topics.topic(one.topicId()).orElseThrow().name(), one.partition())).toList())
        .bytes();
    byte[] all = Arrays.copyOf(start, start.length + partitions.length - 6);
    System.arraycopy(partitions, 2, all, start.length, partitions.length - 6);
    all[1] = 1;
    return new Opaque(all);
  }

  static Set<TopicIdPartition> ids(int... partitions) {
    return IntStream.of(partitions).mapToObj(number -> id(1, number)).collect(Collectors.toSet());
  }

  static Opaque assignment(int... partitions) {
    return ConsumerEmbedding.writeAssignment(IntStream.of(partitions).mapToObj(GroupFixture::orders).toList());
  }

  static <A> A done(CoordinatorResult<Progress<A>> result) {
    assertThat(accepted(result)).isInstanceOf(Progress.Done.class);
    return ((Progress.Done<A>) accepted(result)).value();
  }

  /** Asserts that the operation was waiting, and resumes it. */
  <A> CoordinatorResult<Progress<A>> resume(CoordinatorResult<Progress<A>> result) {
    assertThat(accepted(result)).isInstanceOf(Progress.Waiting.class);
    return ((Progress.Waiting<A>) accepted(result)).resume().apply(now());
  }

  Join joinRequest(String memberId, String newId, @Nullable String instanceId, boolean confirmsId, int... owned) {
    Opaque metadata = subscription(topics, ids(owned), "orders");
    return new Join(GROUP, memberId, newId, new MemberClient("app", "/host", instanceId, null), SESSION_MS,
        REBALANCE_MS, protocolType, assignors.stream().map(name -> new Protocol(name, metadata)).toList(), confirmsId,
        true);
  }

  CoordinatorResult<Progress<Joined>> send(Join join) {
    return coordinator.classic().join(join, user, kafkaSettings, now());
  }

  CoordinatorResult<Progress<Joined>> joinNew(String id, @Nullable String instanceId) {
    return send(joinRequest("", id, instanceId, false));
  }

  CoordinatorResult<Progress<Joined>> rejoin(String id, int... owned) {
    return send(joinRequest(id, "unused", null, false, owned));
  }

  static Sender sender(String id, int generation) {
    return new Sender(GROUP, id, null, generation);
  }

  CoordinatorResult<Progress<Synced>> sync(String id, int generation, Map<String, Opaque> assignments) {
    return coordinator.classic().sync(new Sync(sender(id, generation), null, null, assignments), now());
  }

  CoordinatorResult<Boolean> heartbeat(String id, int generation) {
    return coordinator.classic().heartbeat(sender(id, generation), now());
  }

  /** Forms generation 2 of a classic group, in which the leader a has partitions 0 and 1, and b has 2 and 3. */
  void formClassicGroup(@Nullable String instanceOfA, @Nullable String instanceOfB) {
    done(joinNew("a", instanceOfA));
    CoordinatorResult<Progress<Joined>> second = joinNew("b", instanceOfB);
    done(send(joinRequest("a", "unused", instanceOfA, false)));
    done(resume(second));
    done(sync("a", 2, Map.of("a", assignment(0, 1), "b", assignment(2, 3))));
    done(sync("b", 2, Map.of()));
  }

  CoordinatorResult<Reply> send(Heartbeat beat) {
    return coordinator.heartbeats().heartbeat(beat, user, kafkaSettings, now());
  }

  CoordinatorResult<Reply> joinByHeartbeat(String id, @Nullable String instanceId) {
    return send(new Heartbeat(GROUP, id, 0, new MemberClient("app", "/host", instanceId, null), REBALANCE_MS,
        new TreeSet<>(List.of("orders")), null, null, Set.of()));
  }

  CoordinatorResult<Reply> beat(String id, int epoch, @Nullable Set<TopicIdPartition> owned) {
    return send(
        new Heartbeat(GROUP, id, epoch, new MemberClient("app", "/host", null, null), -1, null, null, null, owned));
  }

  CoordinatorResult<Map<TopicPartition, ErrorCode>> commitAs(String id, int generation, long offset) {
    return coordinator.kafkaOffsets().commit(sender(id, generation), 1,
        List.of(new OffsetCommit(orders(0), at(offset), "")), null, now());
  }

  GroupDescription described() {
    return accepted(coordinator.describe(GROUP, now()));
  }

  List<String> memberIds() {
    return described().members().stream().map(GroupDescription.MemberDescription::id).toList();
  }
}
