package io.ottla.broker.transaction.sim;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.StateLog;
import io.ottla.broker.group.core.ClassicMessages;
import io.ottla.broker.group.core.CommittedOffset;
import io.ottla.broker.group.core.EndWatch;
import io.ottla.broker.group.core.GroupCoordinator;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.group.core.GroupSettings;
import io.ottla.broker.group.core.KafkaOffsets;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.group.core.Topics;
import io.ottla.broker.group.core.VerifiedTransaction;
import io.ottla.broker.partition.Leadership;
import io.ottla.broker.transaction.sim.Network.Endpoint;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.TransactionMarker;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;

/** The production {@link GroupCoordinator} on a replicated partition, with one group that reads one input topic. */
final class SimGroupCoordinators extends Coordinators<GroupCoordinator> {
  static final int INPUTS = 3;

  private static final String GROUP = "group";
  static final Participants PARTICIPANT = Participants.of(List.of(), List.of(GROUP));

  private static final Topics.Topic INPUT = new Topics.Topic(new UUID(0, 3), "input", INPUTS);
  private static final Topics TOPICS = new Topics() {
    @Override
    public Optional<Topic> topic(String name) {
      return Optional.of(INPUT).filter(topic -> topic.name().equals(name));
    }

    @Override
    public Optional<Topic> topic(UUID id) {
      return Optional.of(INPUT).filter(topic -> topic.id().equals(id));
    }

    @Override
    public Iterable<String> names(MemberSettings member) {
      return allNames();
    }

    @Override
    public Iterable<String> allNames() {
      return List.of(INPUT.name());
    }
  };

  private final History history;

  SimGroupCoordinators(World world, History history) {
    super(world, "offsets");
    this.history = history;
  }

  @Override
  GroupCoordinator load(Leadership leadership, StateLog log) {
    GroupCoordinator core = new GroupCoordinator(leadership.start(), log,
        new GroupSettings(3_000, 10_000, 1_000_000, 5, 1 << 20), GroupMemory.unlimited().open());
    replay(leadership).forEach(core::replay);
    core.open();
    core.updateTopics(TOPICS, 1);
    return core;
  }

  @Override
  boolean isClosed(GroupCoordinator core) {
    return core.isClosed();
  }

  @Override
  void close(GroupCoordinator core) {
    core.close();
  }

  /** Returns the request for an input partition's committed offset, which fails while another offset is pending. */
  Endpoint<Long> fetch(int input) {
    return respond -> route(respond, instance -> execute(instance, core -> fetch(core, input),
        reply -> respond.accept(reply.isOk() ? offsetIn(reply.value(), input) : reply.asRejection())));
  }

  private CoordinatorResult<KafkaOffsets.Fetched> fetch(GroupCoordinator core, int input) {
    return core.kafkaOffsets().fetchStable(GROUP, List.of(new TopicPartition(INPUT.name(), input)), world.now());
  }

  private Reply<Long> offsetIn(KafkaOffsets.Fetched fetched, int input) {
    if (!fetched.unstable().isEmpty() && !(world.has(Bug.PENDING_OFFSET_IGNORED) && world.isFaulty())) {
      return Reply.failed(ErrorCode.UNSTABLE_OFFSET_COMMIT);
    }
    CommittedOffset offset = fetched.found().get(new TopicPartition(INPUT.name(), input));
    if (offset == null) {
      return Reply.of(0L);
    }
    history.onOffsetRead(history.transaction(offset.metadata()));
    return Reply.of(offset.position().offset());
  }

  /** Returns the committed offsets of all inputs while no transaction is in progress. */
  List<Long> finalOffsets() {
    return IntStream.range(0, INPUTS).mapToObj(input -> {
      KafkaOffsets.Fetched fetched = replyOf(fetch(current(), input)).value();
      if (!fetched.unstable().isEmpty()) {
        world.report(Anomaly.HANGING_TRANSACTION, "the offset of input " + input + " is still pending");
      }
      return offsetIn(new KafkaOffsets.Fetched(fetched.found(), new TreeSet<>()), input).value();
    }).toList();
  }

  /**
   * Returns the request that stages the offset of a transaction's input. For an atomic write, it is a compare-and-set;
   * a Kafka client is fenced by its transactional id instead.
   */
  Endpoint<Boolean> stage(SimTransaction transaction, Endpoint<Long> verification) {
    return respond -> route(respond, instance -> {
      Reply<EndWatch> watch = watch(instance);
      if (!watch.isOk()) {
        respond.accept(watch.asRejection());
        return;
      }
      verification.serve(serial -> world.afterPause(() -> {
        refresh();
        Reply<EndWatch> since = world.has(Bug.GROUP_IGNORES_END_DURING_VERIFICATION) ? watch(instance) : watch;
        if (!serial.isOk() || !since.isOk()) {
          respond.accept((serial.isOk() ? since : serial).asRejection());
        } else if (!(transaction.superseded && serial.value() > transaction.serial)) {
          VerifiedTransaction verified =
              new VerifiedTransaction(transaction.producer.id(), serial.value(), since.value());
          execute(instance, core -> stage(core, transaction, verified), respond);
        }
      }));
    });
  }

  private static Reply<EndWatch> watch(Instance<GroupCoordinator> instance) {
    try {
      return replyOf(instance.core().transactions().watch(GROUP));
    } catch (OttlaException e) {
      return Reply.failed(e.code());
    }
  }

  private CoordinatorResult<Boolean> stage(GroupCoordinator core, SimTransaction transaction,
      VerifiedTransaction verified) {
    SimTransaction.Input input = Objects.requireNonNull(transaction.input);
    Long expected = transaction.key == null ? null : Long.valueOf(input.from() == 0 ? OffsetCommit.NONE : input.from());
    List<OffsetCommit> offsets = List.of(new OffsetCommit(new TopicPartition(INPUT.name(), input.partition()),
        new Position(input.to(), -1), Integer.toString(transaction.number), false, expected));
    return expected != null ? core.offsets().stage(GROUP, null, verified, offsets, null, world.now())
        : core.kafkaOffsets().stage(new ClassicMessages.Sender(GROUP, "", null, -1), verified, offsets, null,
            world.now()).map(Map::isEmpty);
  }

  Endpoint<Boolean> end(TransactionMarker marker) {
    boolean commit = marker.commit() || world.has(Bug.OFFSETS_COMMITTED_BY_ABORT);
    return respond -> route(respond, instance -> execute(instance,
        core -> core.transactions().end(GROUP, marker.producerId(), marker.serial(), commit, world.now()), respond));
  }
}
