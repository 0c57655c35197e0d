package io.ottla.broker.http.api.queue;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.RecordShapes.Required;
import io.ottla.broker.queue.Ed25519;
import io.ottla.broker.queue.core.Checkpoint;
import io.ottla.broker.queue.core.Copies;
import io.ottla.broker.queue.core.LateLetter;
import io.ottla.broker.queue.core.LateLetters;
import io.ottla.broker.queue.core.LetterPosition;
import io.ottla.broker.queue.core.LetterSigner;
import io.ottla.broker.queue.core.ReplayWindow;
import io.ottla.common.error.ErrorCode;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The JSON form of a queue's {@link Checkpoint}. */
final class CheckpointBodies {
  private static final String UNSETTLED = "Unsettled records of the topic, in the order of partition and offset.";
  private static final String COPIES = "Unsettled redriven copies, by their position in the dead-letter topic.";
  private static final String NEXT_OFFSETS = "For each partition, the offset from which all records are unsettled.";
  private static final String SIGNERS = "The queues that have signed the dead letters, oldest first.";
  private static final String BACKWARDS = "b";

  private CheckpointBodies() {
  }

  @Schema(name = "DeadLetterPosition", description = "The dead letter from which a record of the topic was redriven. "
      + "The queue delivers it if the record is removed.")
  @Required({"partition", "offset"})
  record Copy(Integer partition, Long offset) {
    static @Nullable Copy of(@Nullable LetterPosition letter) {
      return letter == null ? null : new Copy(letter.partition(), letter.offset());
    }
  }

  @Schema(name = "UnsettledRecord")
  @JsonInclude(JsonInclude.Include.NON_NULL)
  @Required({"partition", "offset"})
  record Unsettled(Integer partition, Long offset, @Schema(description = "The end of a delay.") @Nullable Long dueAt,
      @Nullable Copy copy) {
    static List<Unsettled> of(Checkpoint page, boolean copies) {
      return page.unsettled().stream().filter(one -> Copies.areIn(one.partition()) == copies)
          .map(one -> new Unsettled(Copies.topicPartition(one.partition()), one.offset(),
              one.dueAtMs() == 0 ? null : one.dueAtMs(), Copy.of(one.letter())))
          .toList();
    }

    Checkpoint.Unsettled parse(boolean isCopy) {
      if (isCopy && copy != null) {
        throw ErrorCode.INCOMPLETE_REQUEST.exception("'copy' is allowed only in the items of 'unsettled'.");
      }
      int number = partitionNumber(partition);
      return new Checkpoint.Unsettled(isCopy ? Copies.partitionOf(number) : number, natural("offset", offset),
          QueueFields.number("due_at", dueAt, 0, 0, Long.MAX_VALUE),
          copy == null ? null
              : new LetterPosition(partitionNumber(copy.partition()), natural("offset", copy.offset())));
    }
  }

  @Schema(name = "ReplayWindow", description = "The last dead letters that a redrive has accepted in a partition.")
  record Window(UUID signer, Long batch, Integer seen) {
    ReplayWindow parse() {
      return new ReplayWindow(QueueFields.required("signer", signer), natural("batch", batch),
          QueueFields.required("seen", seen));
    }
  }

  @Schema(name = "LateDeadLetter", description = "A dead letter that a redrive accepts once, even after later ones.")
  record Late(UUID signer, Long serial) {
    LateLetter parse() {
      return new LateLetter(QueueFields.required("signer", signer), natural("serial", serial));
    }
  }

  @Schema(name = "DeadLetterSigner")
  record Signer(UUID queueId,
      @Schema(description = "An Ed25519 public key, as 64 hexadecimal digits.") String publicKey,
      @Schema(description = "For each partition of the dead-letter topic, the offset from which the key is not "
          + "valid. It is empty for the key that the queue signs with.") List<Long> endOffsets,
      @Schema(description = "For each partition of the topic, by how much restores have lowered the offsets that the "
          + "dead letters name.") List<Long> shifts) {
    LetterSigner parse() {
      if (!Ed25519.isPublicKey(QueueFields.required("public_key", publicKey))) {
        throw ErrorCode.INCOMPLETE_REQUEST
            .exception("'public_key' must be an Ed25519 public key, as 64 hexadecimal digits.");
      }
      return new LetterSigner(QueueFields.required("queue_id", queueId), publicKey, offsets("end_offsets", endOffsets),
          offsets("shifts", shifts));
    }
  }

  @Schema(name = "DeadLetterProgress")
  @Required({})
  record Letters(
      @Schema(
          description = "By partition, the first offset that no redrive has examined.") List<Long> redriveOffsets,
      List<Window> windows,
      @Schema(description = SIGNERS) List<Signer> signers,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @Schema(
          description = "In a restore: by partition, the end of the restored records.") List<Long> endOffsets,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Late> late) {
    static Letters of(Checkpoint.Letters letters, List<LetterSigner> signers) {
      return new Letters(letters.redriveOffsets(),
          letters.windows().stream().map(one -> new Window(one.signer(), one.batch(), one.seen())).toList(),
          signers.stream().map(one -> new Signer(one.queueId(), one.publicKey(), one.endOffsets(), one.shifts()))
              .toList(),
          List.of(), letters.late().stream().map(one -> new Late(one.signer(), one.serial())).toList());
    }

    Checkpoint.Letters parse() {
      List<Signer> given = items("signers", signers, Checkpoint.MAX_SIGNERS);
      return new Checkpoint.Letters(offsets("redrive_offsets", redriveOffsets),
          items("windows", windows).stream().map(Window::parse).toList(), given.stream().map(Signer::parse).toList(),
          offsets("end_offsets", endOffsets),
          items("late", late, LateLetters.MAX_LETTERS).stream().map(Late::parse).toList());
    }
  }

  @Schema(name = "CheckpointPage")
  @ApiDoc(example = "{'next_offsets':[201],'unsettled':[{'partition':0,'offset':0,'due_at':1700086400000}],"
      + "'copies':[]}")
  @JsonInclude(JsonInclude.Include.NON_NULL)
  @Required({"unsettled", "copies"})
  record Page(@Schema(description = NEXT_OFFSETS + " Only in the first page.") @Nullable List<Long> nextOffsets,
      @Schema(description = UNSETTLED + " In an ordered queue, later pages have a partition's lower "
          + "offsets.") List<Unsettled> unsettled,
      @Schema(description = COPIES) List<Unsettled> copies,
      @Nullable Letters deadLetters,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) @Schema(
          description = "The number of redriven copies in a former dead-letter topic.") long omittedCopies,
      @Schema(description = "The `page` of the next request. Absent in the last page.") @Nullable String nextPage) {
    static Page of(Checkpoint.Page page, List<LetterSigner> signers) {
      Checkpoint checkpoint = page.checkpoint();
      Checkpoint.Letters letters = checkpoint.letters();
      Checkpoint.Cursor next = page.next();
      return new Page(checkpoint.nextOffsets(), Unsettled.of(checkpoint, false), Unsettled.of(checkpoint, true),
          letters == null ? null : Letters.of(letters, signers), page.omittedCopies(),
          next == null ? null : next.generation() + "." + next.partition() + "." + next.offset()
              + (next.backwards() ? "." + BACKWARDS : ""));
    }
  }

  static Checkpoint.@Nullable Cursor cursor(@Nullable String page) {
    if (page == null) {
      return null;
    }
    String[] parts = page.split("\\.", -1);
    try {
      if (parts.length == 3 || (parts.length == 4 && parts[3].equals(BACKWARDS))) {
        return new Checkpoint.Cursor(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]), Long.parseLong(parts[2]),
            parts.length == 4);
      }
    } catch (NumberFormatException e) {
      // reported below
    }
    throw ErrorCode.INVALID_REQUEST.exception("'page' must be the 'next_page' of the previous response.");
  }

  @Schema(name = "CheckpointRestore")
  @Required({})
  record Restore(@Schema(description = UNSETTLED) List<Unsettled> unsettled,
      @Schema(description = COPIES) List<Unsettled> copies,
      @Schema(description = NEXT_OFFSETS + " This field completes the restore.") List<Long> nextOffsets,
      Letters deadLetters) {
    Checkpoint parse() {
      List<Checkpoint.Unsettled> all = new ArrayList<>();
      items("unsettled", unsettled).forEach(one -> all.add(one.parse(false)));
      items("copies", copies).forEach(one -> all.add(one.parse(true)));
      if (all.size() > Checkpoint.MAX_UNSETTLED || !all.equals(all.stream().sorted(
          Comparator.comparingInt(Checkpoint.Unsettled::partition).thenComparingLong(Checkpoint.Unsettled::offset))
          .toList())) {
        throw ErrorCode.INCOMPLETE_REQUEST.exception("'unsettled' and 'copies' must be ordered by partition and "
            + "offset, and may have at most " + Checkpoint.MAX_UNSETTLED + " records together.");
      }
      if (deadLetters != null) {
        QueueFields.required("next_offsets", nextOffsets);
      }
      return new Checkpoint(nextOffsets == null ? null : offsets("next_offsets", nextOffsets), all,
          deadLetters == null ? null : deadLetters.parse());
    }
  }

  @ApiDoc(example = "{'accepted':1}")
  record CheckpointAccepted(@Schema(description = "The number of leading records that fit into the memory for queues. "
      + "If it is lower than the number sent, the request has not completed the restore.") int accepted) {}

  private static <T> List<T> items(String field, @Nullable List<T> given) {
    List<T> items = Objects.requireNonNullElse(given, List.of());
    items.forEach(item -> QueueFields.required(field, item));
    return items;
  }

  private static <T> List<T> items(String field, @Nullable List<T> given, int max) {
    List<T> items = items(field, given);
    if (items.size() > max) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'" + field + "' may have at most " + max + " items.");
    }
    return items;
  }

  private static List<Long> offsets(String field, @Nullable List<Long> given) {
    return items(field, given).stream().map(offset -> natural(field, offset)).toList();
  }

  private static int partitionNumber(@Nullable Integer partition) {
    return (int) QueueFields.number("partition", (long) QueueFields.required("partition", partition), 0, 0,
        Copies.partitionOf(-1));
  }

  private static long natural(String field, @Nullable Long value) {
    return QueueFields.number(field, QueueFields.required(field, value), 0, 0, Long.MAX_VALUE);
  }
}
