package io.ottla.broker.transaction.core;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.RecordWriter;
import io.ottla.broker.coordinator.core.StateRecord;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The records of the transaction state topic. The key is the transactional id, and the value is its whole state. */
final class TransactionRecordFormat {
  private static final int KEY = 1;
  private static final int VALUE = 1;
  /** A state is stored as its index in this list. */
  private static final List<TransactionState> STATES =
      List.of(TransactionState.EMPTY, TransactionState.ONGOING, TransactionState.PREPARE_COMMIT,
          TransactionState.PREPARE_ABORT, TransactionState.COMPLETE_COMMIT, TransactionState.COMPLETE_ABORT);

  private TransactionRecordFormat() {
  }

  /** @param value null to delete the id */
  static StateRecord write(String id, @Nullable Transaction value) {
    return new StateRecord(new RecordWriter(KEY).text(id).bytes(), value == null ? null : value(value));
  }

  private static byte[] value(Transaction value) {
    RecordWriter out = new RecordWriter(VALUE).text(value.user());
    write(out, value.producer());
    write(out, value.previous());
    out.number(value.timeoutMs()).number(STATES.indexOf(value.state())).number(value.serial());
    write(out, value.ending());
    out.partitions(value.participants().partitions()).list(value.participants().groups(), out::text);
    out.number(value.startMs()).number(value.updatedMs());
    AtomicWrite request = value.write();
    out.flag(request != null);
    if (request != null) {
      out.flag(request.keyed()).number(request.fingerprint()).number(request.attempt()).number(request.server());
    }
    return out.optionalText(value.result()).bytes();
  }

  private static void write(RecordWriter out, @Nullable Producer producer) {
    out.flag(producer != null);
    if (producer != null) {
      out.number(producer.id()).number(producer.epoch());
    }
  }

  /** @throws RecordReader.MalformedStateException if this version cannot parse the key */
  static String readId(StateRecord record) {
    RecordReader key = new RecordReader(record.key());
    if (key.type() != KEY) {
      throw new RecordReader.MalformedStateException("the key of a transaction record has an unknown type");
    }
    return key.text();
  }

  /** @throws RecordReader.MalformedStateException if the record is a tombstone, or this version cannot parse it */
  static Transaction read(StateRecord record) {
    String id = readId(record);
    RecordReader in = new RecordReader(Objects.requireNonNullElse(record.value(), new byte[0]));
    if (in.type() != VALUE) {
      throw new RecordReader.MalformedStateException("a transaction record has an unknown type");
    }
    String user = in.text();
    Producer producer = producer(in);
    if (producer == null) {
      throw new RecordReader.MalformedStateException("transaction " + id + " has no producer");
    }
    try {
      Transaction value = new Transaction(id, user, producer, producer(in), in.natural(), state(in.natural()),
          in.number(), producer(in),
          Participants.of(in.partitions(), in.list(in::text)), in.number(), in.number(),
          in.flag() ? new AtomicWrite(in.flag(), in.number(), in.number(), in.number()) : null, in.optionalText());
      in.end();
      return value;
    } catch (IllegalStateException | IllegalArgumentException e) {
      throw new RecordReader.MalformedStateException(String.valueOf(e.getMessage()));
    }
  }

  private static @Nullable Producer producer(RecordReader in) {
    return in.flag() ? new Producer(in.number(), (short) in.natural()) : null;
  }

  private static TransactionState state(int index) {
    if (index >= STATES.size()) {
      throw new RecordReader.MalformedStateException("the transaction state " + index + " is unknown");
    }
    return STATES.get(index);
  }
}
