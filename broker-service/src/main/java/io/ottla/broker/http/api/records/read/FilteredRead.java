package io.ottla.broker.http.api.records.read;

import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.AuthenticationFilter;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.decode.Decoding;
import io.ottla.broker.records.decode.Decodings;
import io.ottla.broker.records.decode.RecordMatcher;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.records.filter.RecordFilter;
import io.ottla.broker.records.filter.Truth;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.PackedRecords;
import io.ottla.common.time.MonotonicClock;
import jakarta.servlet.http.HttpServletRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A bounded scan for the next page of matching records. It reads chunks until one has a match, so its result can be
 * empty and still advance the position. It ends before a record whose filter cannot be evaluated. Each instance serves
 * one request.
 */
final class FilteredRead {
  /** The limit for the keys and values that one request scans, unless the user's quota is lower. */
  private static final int MAX_SCAN_BYTES = 16 * 1024 * 1024;
  private static final int MIN_CHUNK_BYTES = 256 * 1024;
  /** How long a read with a shorter timeout scans. */
  private static final long MAX_SCAN_MS = 1_000;

  private final MonotonicClock clock = MonotonicClock.system();
  private final long startMs = clock.millis();
  private final RecordFilter filter;
  private final Decoding decoding;
  private final RequestContext context;
  private final HeldMemory memory;
  private final long heldBefore;
  private long scanBytesLeft;
  private @Nullable String problem;

  /**
   * The result of testing one chunk.
   *
   * @param tested how many of the chunk's records the position may pass
   */
  private record Chunk(List<PartitionRecords> matches, int tested) {}

  private FilteredRead(RecordFilter filter, Decoding decoding, RequestContext context, HeldMemory memory) {
    this.filter = filter;
    this.decoding = decoding;
    this.context = context;
    this.memory = memory;
    heldBefore = memory.bytes();
    scanBytesLeft = context.usage().limitRead(MAX_SCAN_BYTES);
  }

  /** Returns null if the request selects all records. */
  static @Nullable FilteredRead of(Decodings decodings, EmbeddedFormat format, HttpServletRequest request) {
    RecordFilter filter = FilterParameters.of(request);
    if (filter == null) {
      return null;
    }
    RequestContext context = AuthenticationFilter.context(request);
    return new FilteredRead(filter, decodings.forReader(context.caller(), DecodeParameter.forFilter(request, format)),
        context, ApiFilter.memory(request));
  }

  /**
   * Returns why the filter cannot be evaluated on the record at the result's first position, if the result has no
   * records for that reason. Otherwise returns null.
   */
  @Nullable
  String problem() {
    return problem;
  }

  ReadResult read(RecordGateway records, ReadCommand command) {
    OffsetSpec from = command.from();
    UUID topicId = command.topicId();
    while (true) {
      ReadResult result = records.read(
          new ReadCommand(command.topic(), command.partition(), from, chunkBytes(command.maxBytes()),
              command.minBytes(), Integer.MAX_VALUE, waitMs(command.timeoutMs()), topicId).with(command.isolation()),
          memory);
      PartitionRecords read = new PartitionRecords(command.partition(), result.records());
      Chunk chunk = test(command.topic(), List.of(read), command.maxRecords(), command.maxBytes());
      long next = chunk.tested() < read.records().size() ? read.records().offset(chunk.tested()) : result.nextOffset();
      if (isLast(chunk, command.timeoutMs())) {
        return new ReadResult(chunk.matches().isEmpty() ? List.of() : chunk.matches().getFirst().records(), next,
            result.range(), result.topicId());
      }
      from = new OffsetSpec.At(next);
      topicId = result.topicId();
      memory.hold(heldBefore);
    }
  }

  TopicReadResult read(RecordGateway records, TopicReadCommand command) {
    TopicReadResult result = null;
    while (true) {
      // A partition that the previous chunk does not list is new, so it is read from its first record.
      TopicReadResult read = records.readTopic(new TopicReadCommand(command.topic(),
          result == null ? command.positions() : result.next(),
          result == null ? command.start() : OffsetSpec.earliest(), chunkBytes(command.maxBytes()), command.minBytes(),
          Integer.MAX_VALUE, waitMs(command.timeoutMs()), result == null ? command.topicId() : result.topicId(),
          command.check(), command.maxHeapBytes(), command.isolation(), command.listedOnly(), false), memory);
      Chunk chunk = test(command.topic(), read.records(), command.maxRecords(), command.maxBytes());
      result = new TopicReadResult(read.topicId(), chunk.matches(),
          TopicRecordsController.next(read, chunk.tested(), problem != null), read.unavailable(), read.lost());
      if (isLast(chunk, command.timeoutMs())) {
        return result;
      }
      memory.hold(heldBefore);
    }
  }

  private int chunkBytes(int maxBytes) {
    return Math.clamp(scanBytesLeft, 1, Math.max(maxBytes, MIN_CHUNK_BYTES));
  }

  private int waitMs(int timeoutMs) {
    return Math.clamp(startMs + timeoutMs - clock.millis(), 0, timeoutMs);
  }

  private boolean isLast(Chunk chunk, int timeoutMs) {
    return !chunk.matches().isEmpty() || chunk.tested() == 0 || problem != null || scanBytesLeft <= 0
        || clock.millis() - startMs >= Math.max(timeoutMs, MAX_SCAN_MS) || context.transport().isClientGone();
  }

  /** Tests records in their order, until the matches have reached a limit or a record cannot be tested. */
  private Chunk test(String topic, List<PartitionRecords> parts, int maxRecords, int maxBytes) {
    List<PartitionRecords> matches = new ArrayList<>();
    int tested = 0;
    int matched = 0;
    long matchedBytes = 0;
    try (RecordMatcher matcher = new RecordMatcher(filter, decoding, memory)) {
      for (PartitionRecords part : parts) {
        PackedRecords records = part.records();
        IntStream.Builder kept = IntStream.builder();
        int index = 0;
        for (; index < records.size() && matched < maxRecords; index++) {
          Truth truth = matcher.testOrDefer(topic, records, index, tested + index > 0);
          if (truth == Truth.TRUE) {
            matchedBytes += Math.max(0, records.keySize(index)) + Math.max(0, records.valueSize(index));
            if (matched > 0 && matchedBytes > maxBytes) {
              break;
            }
            kept.add(index);
            matched++;
          } else if (truth != Truth.FALSE) {
            problem = truth == Truth.UNKNOWN && matched == 0 ? matcher.problemForLog() : null;
            break;
          }
        }
        tested += index;
        charge(records.subList(0, index).contentBytes() + index); // an empty record also counts
        int[] indexes = kept.build().toArray();
        if (indexes.length > 0) {
          matches.add(new PartitionRecords(part.partition(), records.select(indexes)));
        }
        if (index < records.size()) {
          break;
        }
      }
    }
    return new Chunk(matches, tested);
  }

  private void charge(long scannedBytes) {
    scanBytesLeft -= scannedBytes;
    context.usage().chargeUnsent(scannedBytes);
  }
}
