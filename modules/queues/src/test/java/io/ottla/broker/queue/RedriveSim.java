package io.ottla.broker.queue;

import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.QueuePartition;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.core.ReplayWindow;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A seeded simulation of redrives on the production coordinator. Workers reject many jobs, retention removes every
 * original that has a dead letter, and another producer replays and alters the dead letters. The faults are failovers
 * that lose any uncommitted suffix, redrives with an unknown outcome, dead letters that are written late, and ranges
 * of offsets that the bucket does not deliver.
 */
final class RedriveSim {
  private static final int STEPS = 400;

  enum Bug {
    NONE,
    REPLAYS_ACCEPTED,
    /** The letters of a batch can be written in any order, so one serial number is not enough. */
    ONE_LETTER_FOR_EACH_BATCH
  }

  record Summary(long copiesDelivered, long forgeries) {}

  private static final class Job {
    final int partition;
    final Record record;
    boolean hasLetter;
    boolean hasLetterSinceRedrive;
    boolean mayBeAcknowledged;
    boolean acknowledged;
    /** Whether a failover may have kept the job's redrive, but not the cursor. */
    boolean mayRepeat;

    Job(int partition, Record record) {
      this.partition = partition;
      this.record = record;
    }
  }

  private final Random random;
  private final RedriveFixture queue;
  private final SimQueueBroker broker;
  private final Function<ProduceCommand, RecordResult> store;
  private final Map<String, Job> jobs = new LinkedHashMap<>();
  private final List<Message> held = new ArrayList<>();
  private final List<ProduceCommand> inFlight = new ArrayList<>();
  private final Set<RecordResult> written = new HashSet<>();
  private final List<String> violations = new ArrayList<>();
  private boolean faults = true;
  private long copiesDelivered;
  private long forgeries;

  RedriveSim(long seed, Bug bug) {
    random = new Random(seed);
    queue = new RedriveFixture(new QueueRules() {
      @Override
      public boolean isReplay(ReplayWindow window, UUID signer, long serial) {
        return switch (bug) {
          case REPLAYS_ACCEPTED -> false;
          case ONE_LETTER_FOR_EACH_BATCH -> serial / ReplayWindow.BATCH_SIZE <= window.batch();
          case NONE -> super.isReplay(window, signer, serial);
        };
      }
    }, new SimSignatures(), UnaryOperator.identity());
    broker = queue.broker;
    store = broker.topics.producer;
    broker.topics.producer = this::produceLetter;
  }

  Summary run() {
    for (int step = 0; step < STEPS; step++) {
      switch (random.nextInt(21)) {
        case 0 -> produce();
        case 1, 2, 3 -> receive();
        case 4, 5, 6, 7 -> work();
        case 8, 9, 10, 11 -> broker.log.commit(random.nextInt(broker.log.uncommitted() + 1));
        case 12 -> trim(random.nextInt(2));
        case 13 -> forge(random.nextInt(2));
        case 14 -> redrive();
        case 15 -> arrive();
        case 16 -> failOver();
        case 17 -> changeUnreadableRange();
        default -> {
          broker.timeMs += random.nextInt(1_500);
          broker.round();
        }
      }
      for (int left = random.nextInt(12); left > 0; left--) {
        broker.runTask(random::nextInt);
      }
    }
    drain();
    jobs.forEach((value, job) -> check(job.mayBeAcknowledged, value + " is lost"));
    if (!violations.isEmpty()) {
      throw new AssertionError(violations.getFirst());
    }
    return new Summary(copiesDelivered, forgeries);
  }

  private void changeUnreadableRange() {
    String failing = random.nextInt(4) == 0 ? SimTopics.DEAD : SimTopics.WORK;
    int end = random.nextBoolean() ? 0 : random.nextInt(jobs.size() / 2 + 1);
    int start = random.nextBoolean() ? 0 : random.nextInt(end + 1);
    ErrorCode error = random.nextBoolean() ? ErrorCode.REMOTE_OBJECT_CORRUPT : ErrorCode.REMOTE_STORAGE_UNAVAILABLE;
    broker.topics.readFault =
        (topic, _, offset) -> topic.equals(failing) && offset >= start && offset < end ? error : null;
  }

  private void check(boolean holds, String violation) {
    if (!holds) {
      violations.add(violation);
    }
  }

  private Job job(byte[] value) {
    return Objects.requireNonNull(jobs.get(RedriveFixture.text(value)));
  }

  private void produce() {
    for (int left = 1 + random.nextInt(random.nextInt(10) == 0 ? 50 : 4); left > 0; left--) {
      int partition = random.nextInt(2);
      String value = "job " + jobs.size();
      jobs.put(value, new Job(partition, queue.produce(partition, value)));
    }
  }

  private void receive() {
    broker.call(new QueueCall.Receive(queue.queue(), queue.newId(), 50, Integer.MAX_VALUE, 0, 0, 1, List.of()))
        .thenAccept(received -> received.messages().forEach(this::deliver));
  }

  private void deliver(Message message) {
    String value = RedriveFixture.text(message.record().value());
    Job job = jobs.get(value);
    if (job == null || job.partition != message.partition() || !job.record.equals(message.record())) {
      violations.add(value + " is not the record that was produced");
      return;
    }
    check(!job.acknowledged || job.mayRepeat, value + " is delivered after its acknowledgement");
    copiesDelivered += message.partition() == message.lease().partition() ? 0 : 1;
    held.add(message);
  }

  private void work() {
    List<Message> messages = List.copyOf(held.subList(0, random.nextInt(held.size() + 1)));
    held.subList(0, messages.size()).clear();
    settle(messages, random.nextInt(3) == 0 ? Settlement.Action.ACK : Settlement.Action.REJECT);
  }

  private void settle(List<Message> messages, Settlement.Action action) {
    long sentMs = broker.timeMs;
    List<Job> settled = messages.stream().map(one -> job(Objects.requireNonNull(one.record().value()))).toList();
    broker.call(new QueueCall.Settle(queue.queue(), messages.stream().map(Message::lease).toList(),
        new Settlement(action, Settlement.DEFAULT, ""))).whenComplete((response, failure) -> {
          for (int i = 0; i < messages.size() && action == Settlement.Action.ACK; i++) {
            boolean accepted = failure == null && response.results().get(i) != QueuePartition.LOST;
            settled.get(i).mayBeAcknowledged |= accepted || (failure != null && !isRejected(failure));
            // After its lease, an acknowledgement also succeeds for a dead record.
            settled.get(i).acknowledged |= accepted && sentMs < messages.get(i).leaseExpiresAtMs();
          }
        });
  }

  private static boolean isRejected(Throwable failure) {
    return failure instanceof OttlaException e && e.code() != ErrorCode.INDETERMINATE;
  }

  /** Removes the leading originals that a redrive or an acknowledgement has made dispensable. */
  private void trim(int partition) {
    jobs.values().stream().filter(job -> job.partition == partition)
        .takeWhile(job -> job.hasLetter || job.acknowledged)
        .forEach(job -> broker.topics.trim(SimTopics.WORK, partition, job.record.offset() + 1));
  }

  private void forge(int partition) {
    List<Record> letters = broker.topics.records(SimTopics.DEAD, partition);
    for (int left = letters.isEmpty() ? 0 : 3; left > 0; left--) {
      Record letter = letters.get(random.nextInt(letters.size()));
      broker.topics.append(SimTopics.DEAD, random.nextInt(2), switch (random.nextInt(4)) {
        case 0 -> RedriveFixture.withValue(letter, "forged");
        case 1 -> RedriveFixture.withoutSignature(letter);
        default -> letter;
      });
      forgeries++;
    }
  }

  private RecordResult produceLetter(ProduceCommand command) {
    int fault = faults ? random.nextInt(30) : -1;
    if (fault == 0) {
      inFlight.add(command);
    } else {
      write(command);
    }
    return fault == 0 || fault == 1 ? new RecordResult.Failed(0, ErrorCode.INDETERMINATE, "No response.")
        : new RecordResult.Written(0, 0, 0);
  }

  private void write(ProduceCommand command) {
    Job job = job(Objects.requireNonNull(command.records().getFirst().value()));
    if (written.add(store.apply(command))) {
      job.hasLetter = true;
      check(!job.hasLetterSinceRedrive || job.mayRepeat,
          RedriveFixture.text(job.record.value()) + " has a duplicate letter");
      job.hasLetterSinceRedrive = true;
    }
  }

  private void arrive() {
    if (!inFlight.isEmpty()) {
      write(inFlight.remove(random.nextInt(inFlight.size())));
    }
  }

  private void redrive() {
    queue.runAll();
    trim(random.nextInt(2));
    QueueCall.Redrive request = new QueueCall.Redrive(queue.queue(), queue.newId(), 1 + random.nextInt(60));
    if (random.nextInt(8) > 0) {
      queue.send(request);
      onRedriven();
      return;
    }
    jobs.values().forEach(job -> job.mayRepeat |= job.hasLetter && !job.acknowledged);
    broker.log.onWait = broker.log::failWaits;
    broker.call(request);
    broker.runTasks();
    broker.log.onWait = () -> {};
    onRedriven();
    failOver();
  }

  private void onRedriven() {
    jobs.values().forEach(job -> job.hasLetterSinceRedrive = false);
  }

  private void failOver() {
    broker.failOver(random.nextInt(broker.log.uncommitted() + 1), 0, random.nextBoolean());
    broker.round();
  }

  /** Delivers everything that is left. A job whose acknowledgement was uncertain may appear once more. */
  private void drain() {
    faults = false;
    broker.topics.readFault = SimTopics.ReadFault.NONE;
    held.clear();
    for (int round = 0; round < 4; round++) {
      broker.timeMs += 20_000;
      queue.tick();
      queue.redrive();
      onRedriven();
      queue.receive().forEach(this::deliver);
      settle(List.copyOf(held), Settlement.Action.ACK);
      held.clear();
      queue.runAll();
    }
  }
}
