package io.ottla.broker.transaction.sim;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupCoordinators;
import io.ottla.broker.group.core.ClassicMessages;
import io.ottla.broker.group.core.CommittedOffset;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.group.core.KafkaOffsets;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.transaction.sim.Network.Endpoint;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The production {@link GroupCoordinators} on a replicated partition, with one group that reads one input topic. */
final class SimGroupCoordinators {
  static final int INPUTS = 3;

  private static final String GROUP = "group";
  static final Participants PARTICIPANT = Participants.of(List.of(), List.of(GROUP));

  private static final int TICK_MS = 250;
  private static final String INPUT = "input";
  private static final MetadataDelta METADATA = metadata();

  final SimPartition partition;

  private final World world;
  private final Network network;
  private final History history;
  private final Supplier<SimTransactionCoordinators> transactions;
  private final SimStateTopic<GroupCoordinators> topic;
  /** The verifier for the request that a coordinator is receiving. */
  private @Nullable TransactionVerifier verifier;

  SimGroupCoordinators(World world, Network network, History history,
      Supplier<SimTransactionCoordinators> transactions) {
    this.world = world;
    this.network = network;
    this.history = history;
    this.transactions = transactions;
    topic = new SimStateTopic<>(world, "offsets", TICK_MS, this::start, GroupCoordinators::runtime);
    partition = topic.partition;
  }

  private static MetadataDelta metadata() {
    MetadataLog log = MetadataLog.withBrokers(1);
    log.add(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4));
    log.create(INPUT, INPUTS, 1);
    return MetadataDelta.between(MetadataImage.EMPTY, log.image());
  }

  private GroupCoordinators start(SimReplica replica) {
    GroupCoordinators coordinators = new GroupCoordinators(topic.seenBy(replica, actual -> actual), world.scheduler(),
        world::now, (_, _, _) -> true, GroupMemory.unlimited(), join -> Objects.requireNonNull(verifier).join(join));
    coordinators.onDelta(METADATA);
    return coordinators;
  }

  private <A> Endpoint<A> endpoint(GroupCall<A> call) {
    return respond -> network.respond(topic.at(partition.route()).call(call, 0), respond);
  }

  /** Returns the request for an input partition's committed offset, which fails while another offset is pending. */
  Endpoint<Long> fetch(int input) {
    return respond -> endpoint(fetchOf(input))
        .serve(reply -> respond.accept(reply.isOk() ? offsetIn(reply.value(), input) : reply.asRejection()));
  }

  /** Returns a backup's request for the committed offsets. It goes to the current leader, as after a catch-up. */
  Endpoint<List<OffsetCommit>> committed() {
    return respond -> network.respond(topic.at(partition.leader()).call(new GroupCall.Committed(GROUP, true), 0),
        respond);
  }

  private static GroupCall<KafkaOffsets.Fetched> fetchOf(int input) {
    return GroupCall.Local.immediate(GROUP,
        (core, now) -> core.kafkaOffsets().fetchStable(GROUP, List.of(new TopicPartition(INPUT, input)), now));
  }

  private Reply<Long> offsetIn(KafkaOffsets.Fetched fetched, int input) {
    if (!fetched.unstable().isEmpty() && !(world.has(Bug.PENDING_OFFSET_IGNORED) && world.isFaulty())) {
      return Reply.failed(ErrorCode.UNSTABLE_OFFSET_COMMIT);
    }
    CommittedOffset offset = fetched.found().get(new TopicPartition(INPUT, input));
    if (offset == null) {
      return Reply.of(0L);
    }
    history.onOffsetRead(history.transaction(offset.metadata()));
    return Reply.of(offset.position().offset());
  }

  /** Returns the committed offsets of all inputs while no transaction is in progress. */
  List<Long> finalOffsets() {
    return IntStream.range(0, INPUTS).mapToObj(input -> {
      KafkaOffsets.Fetched fetched = topic.query(coordinators -> coordinators.call(fetchOf(input), 0)).orElseThrow();
      if (!fetched.unstable().isEmpty()) {
        world.report(Anomaly.HANGING_TRANSACTION, "the offset of input " + input + " is still pending");
      }
      return offsetIn(new KafkaOffsets.Fetched(fetched.found(), new TreeSet<>()), input).value();
    }).toList();
  }

  /** Returns the request that stages the offset of an atomic write's input, as a compare-and-set. */
  Endpoint<?> stage(SimTransaction transaction, String id) {
    long from = Objects.requireNonNull(transaction.input).from();
    return stage(new GroupCall.StageOffsets(GROUP, null, id, transaction.producer,
        offsetsOf(transaction, from == 0 ? OffsetCommit.NONE : from), null));
  }

  /**
   * Returns the TxnOffsetCommit of a Kafka client, which is fenced by its transactional id.
   *
   * @param add whether the request also adds the group to the transaction
   */
  Endpoint<Map<TopicPartition, ErrorCode>> stageKafkaOffsets(SimTransaction transaction, String id, boolean add,
      @Nullable RequestOrigin origin) {
    return stage(new GroupCall.StageKafkaOffsets(new ClassicMessages.Sender(GROUP, "", null, -1), id,
        transaction.producer, add, offsetsOf(transaction, null), null, origin));
  }

  private static List<OffsetCommit> offsetsOf(SimTransaction transaction, @Nullable Long expected) {
    SimTransaction.Input input = Objects.requireNonNull(transaction.input);
    return List.of(new OffsetCommit(new TopicPartition(INPUT, input.partition()), new Position(input.to(), -1),
        Integer.toString(transaction.number), false, expected));
  }

  private <A> Endpoint<A> stage(GroupCall.Staging<A> call) {
    return respond -> {
      GroupCoordinators coordinators = topic.at(partition.route());
      Consumer<TransactionVerifier> deliver = with -> {
        verifier = with;
        network.respond(coordinators.call(call, 0), respond);
        verifier = null;
      };
      if (world.has(Bug.GROUP_IGNORES_END_DURING_VERIFICATION)) { // the request arrives only after its verification
        verification(call.verification())
            .serve(serial -> deliver.accept(_ -> Network.future(verified -> verified.accept(serial))));
      } else {
        deliver.accept(join -> Network.future(verification(join)));
      }
    };
  }

  private Endpoint<Long> verification(TransactionVerifier.Join join) {
    return respond -> transactions.get().verification(join.id(), join.producer(), join.participants(), join.add())
        .serve(serial -> world.afterPause(() -> respond.accept(serial)));
  }

  Endpoint<Boolean> end(GroupCall.EndTransaction end) {
    return endpoint(world.has(Bug.OFFSETS_COMMITTED_BY_ABORT)
        ? new GroupCall.EndTransaction(end.group(), end.producerId(), end.serial(), true)
        : end);
  }
}
