package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.RecordWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * The binary format of the records in the queue state topic. A key starts with a type byte and the queue's id, and a
 * value with a version byte. The fields are encoded by {@link RecordWriter}.
 *
 * <pre>
 *  type         key                     value, version 1
 *  -----------  ----------------------  ---------------------------------------------------------------------
 *  1 partition  queue, partition        generation, next offset, dead records, totals
 *  2 page       queue, partition, slot  generation, first offset, list of entries, totals
 *  3 redrive    queue                   topic id, list of offsets, request id, redriven, missing, more
 *  4 failure    queue                   time, status or -1, error
 *  5 to 7       queue                   see {@link LetterLedger}
 *  9 restarts   queue                   the restarts of a subscription that are applied
 * 10 seeks      queue                   discarded, list of generations, generation of the other partitions and of
 *                                       the copies, list of start offsets
 * 11 cancelled  queue                   list of (partition, generation, offset, deliveries), list of (partition,
 *                                       highest evicted offset)
 * 12 late       queue                   see {@link LetterLedger}
 *
 *  totals       [lost records, [filtered records, cancelled records]]
 *  entry        offset - first offset, deliveries, holder, and one of:
 *               0 (available) | 1 (delayed), until | 2 (leased), until, length | 3 (dying), rejected, reason
 *               [4 to 7 mean the same, followed by the partition and the offset of the entry's dead letter]
 *               [with 8 added, the hash of the record's key comes last, or 0 if it has none; only if ordered]
 *  reason       optional text; absent if it equals the page's previous reason
 * </pre>
 *
 * <p>The fields in brackets are written only if they are set.
 */
public final class QueueRecordFormat {
  static final int PARTITION = 1;
  static final int PAGE = 2;
  static final int REDRIVE = 3;
  static final int FAILURE = 4;
  static final int RESTARTS = 9;
  static final int SEEKS = 10;
  static final int CANCELLATIONS = 11;
  private static final int VERSION = 1;
  /** The bit in the state of an entry that has a dead letter. */
  private static final int HAS_LETTER = 4;
  private static final int HAS_KEY = 8;

  private QueueRecordFormat() {
  }

  /** Returns the id of the queue that a record belongs to. */
  public static UUID queueId(byte[] key) {
    RecordReader in = new RecordReader(key);
    in.type();
    return in.id();
  }

  static RecordWriter key(int type, UUID queueId) {
    return new RecordWriter(type).id(queueId);
  }

  static RecordWriter value() {
    return new RecordWriter(VERSION);
  }

  static RecordReader value(byte[] bytes) {
    RecordReader in = new RecordReader(bytes);
    int version = in.type();
    if (version != VERSION) {
      throw new RecordReader.MalformedStateException("unknown record version " + version);
    }
    return in;
  }

  /** The {@link RunningTotal}s at the end of a header or a page. Trailing zeros are not stored. */
  record Totals(long lost, long filtered, long cancelled) {
    static Totals read(RecordReader in) {
      long lost = in.hasMore() ? in.number() : 0;
      return in.hasMore() ? new Totals(lost, in.number(), in.number()) : new Totals(lost, 0, 0);
    }

    private RecordWriter write(RecordWriter out) {
      if (filtered > 0 || cancelled > 0) {
        return out.number(lost).number(filtered).number(cancelled);
      }
      return lost > 0 ? out.number(lost) : out;
    }
  }

  static byte[] header(int generation, long next, long dead, Totals totals) {
    return totals.write(value().number(generation).number(next).number(dead)).bytes();
  }

  static byte[] page(int generation, long first, Collection<Entry> entries, Totals totals) {
    RecordWriter out = value().number(generation).number(first).number(entries.size());
    String reason = "";
    for (Entry entry : entries) {
      out.number(entry.offset - first).number(entry.deliveries).number(entry.holder);
      LetterPosition letter = entry.letter;
      int flag = (letter == null ? 0 : HAS_LETTER) | (entry.key() == KeyOrder.UNKNOWN ? 0 : HAS_KEY);
      switch (entry.state) {
        case AVAILABLE -> out.number(flag);
        case DELAYED -> out.number(flag | 1).number(entry.untilMs);
        case LEASED -> out.number(flag | 2).number(entry.untilMs).number(entry.leaseMs);
        case DYING -> {
          out.number(flag | 3).flag(entry.rejected).optionalText(entry.reason.equals(reason) ? null : entry.reason);
          reason = entry.reason;
        }
      }
      if (letter != null) {
        out.number(letter.partition()).number(letter.offset());
      }
      if ((flag & HAS_KEY) != 0) {
        out.number(entry.key());
      }
    }
    return totals.write(out).bytes();
  }

  /** Reads the entries of a page, which follow its generation and first offset. */
  static List<Entry> entries(RecordReader in, long first) {
    List<Entry> entries = new ArrayList<>();
    String reason = "";
    for (int left = in.natural(); left > 0; left--) {
      Entry entry = new Entry(first + in.natural());
      entry.deliveries = in.natural();
      entry.holder = in.number();
      int state = in.integer();
      switch (state & ~(HAS_LETTER | HAS_KEY)) {
        case 0 -> entry.state = Entry.State.AVAILABLE;
        case 1 -> {
          entry.state = Entry.State.DELAYED;
          entry.untilMs = in.number();
        }
        case 2 -> {
          entry.state = Entry.State.LEASED;
          entry.untilMs = in.number();
          entry.leaseMs = in.natural();
        }
        case 3 -> {
          entry.state = Entry.State.DYING;
          entry.rejected = in.flag();
          reason = Objects.requireNonNullElse(in.optionalText(), reason);
          entry.reason = reason;
        }
        default -> throw new RecordReader.MalformedStateException("unknown record state " + state);
      }
      entry.letter = (state & HAS_LETTER) == 0 ? null : new LetterPosition(in.natural(), in.number());
      entry.node = (state & HAS_KEY) == 0 ? null : new KeyOrder.Node(entry, in.number());
      entries.add(entry);
    }
    return entries;
  }

  static byte[] redrive(RedriveCursor cursor) {
    RecordWriter out = value().id(cursor.topicId());
    return out.list(cursor.offsets(), out::number).number(cursor.requestId()).number(cursor.redriven())
        .number(cursor.missing()).flag(cursor.more()).bytes();
  }

  static RedriveCursor redrive(RecordReader in) {
    return new RedriveCursor(in.id(), in.list(in::number), in.number(), in.natural(), in.natural(), in.flag());
  }

  static byte[] failure(PushFailure failure) {
    return value().number(failure.atMs()).number(Objects.requireNonNullElse(failure.status(), -1))
        .text(failure.error()).bytes();
  }

  static PushFailure failure(RecordReader in) {
    long atMs = in.number();
    int status = in.integer();
    return new PushFailure(atMs, status < 0 ? null : status, in.text());
  }
}
