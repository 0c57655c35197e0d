package io.ottla.broker.mirror;

import io.ottla.broker.mirror.core.FetchSize;
import io.ottla.broker.mirror.core.Fetched;
import io.ottla.broker.mirror.core.Overlap;
import io.ottla.broker.mirror.core.Pages;
import io.ottla.broker.mirror.core.PartitionMirror;
import io.ottla.broker.mirror.core.StoredBatches;
import io.ottla.broker.mirror.source.SourceErrors;
import io.ottla.broker.mirror.source.SourceLogs;
import io.ottla.broker.mirror.source.SourceMetadata;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.record.Expansion;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.TimestampRules;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Compares a local partition with its source for an operator. It reads the local log from any broker. */
final class PartitionComparison {
  private static final int MAX_BYTES = 16 * 1024 * 1024;
  private static final int FETCH_BYTES = 4 * 1024 * 1024;
  /** On a slow link, a request returns a smaller range instead of taking longer. */
  private static final long PAGE_MS = 5_000;
  private static final long DOWNLOAD_MS = 60_000;

  private final MirrorServices services;
  private final SourceLogs source;
  private final SourceMetadata.Partition original;
  private final TopicImage topic;
  private final FetchSize size = new FetchSize(FetchSize.MIN_BYTES, FETCH_BYTES);

  PartitionComparison(MirrorServices services, SourceLogs source, SourceMetadata.Partition original,
      TopicImage topic) {
    this.services = services;
    this.source = source;
    this.original = original;
    this.topic = topic;
  }

  /** Compares up to 16 MiB of the range that both clusters hold, from an offset on. */
  Verification verify(long offset) {
    PartitionOffsets local = services.records().offsets(topic.name(), original.number());
    long from = Math.max(offset, Math.max(local.beginning(), sourceStart()));
    return compare(from, local.end(),
        services.view().image().settings(topic).compacts() ? Overlap.Gaps.PROVE_NOTHING : Overlap.Gaps.DIFFER);
  }

  /** Returns why a mirror cannot continue the local log, or null if it can. */
  @Nullable
  String obstacleToAttachment() {
    PartitionOffsets local = services.records().offsets(topic.name(), original.number());
    if (local.end() < local.highWatermark()) {
      return "A transaction is open.";
    }
    String stranded = "It has records that the source lacks. Save them with `ottla consume`, and delete the topic.";
    if (source.highWatermarks(List.of(original)).of(original) < local.end()) {
      return stranded;
    }
    long last;
    boolean isEmpty;
    try (HeldMemory held = services.memory().open(MemoryUse.READ)) {
      Pages pages = localPages(held);
      last = Overlap.startOfLastRecords(pages, local.beginning(), local.end());
      isEmpty = last == local.end() || (last == local.beginning() && !RecordBatches.anyData(pages.read(last, 1)));
    }
    long compared = 0;
    for (Long next = Math.max(last, sourceStart()); next != null;) {
      Verification step = compare(next, local.end(), Overlap.Gaps.PROVE_NOTHING);
      if (step.firstDifference() != null) {
        return stranded;
      }
      compared += step.comparedRecords();
      next = step.nextOffset();
    }
    return isEmpty || compared > 0 ? null
        : "The source no longer has its last records, so the logs cannot be matched. Delete the topic to copy it.";
  }

  private long sourceStart() {
    return source.logStarts(List.of(original)).of(original);
  }

  private Verification compare(long from, long localEnd, Overlap.Gaps gaps) {
    long offset = from;
    long compared = 0;
    try (HeldMemory pages = services.memory().open(MemoryUse.READ);
        HeldMemory records = services.memory().open(MemoryUse.READ)) {
      Expansion expansion = MirrorServices.expansion(records);
      long startedAtMs = services.clock().millis();
      for (long bytes = 0; offset < localEnd;) {
        long sentAtMs = services.clock().millis();
        if (bytes >= MAX_BYTES || (offset > from && sentAtMs - startedAtMs > PAGE_MS)) {
          return new Verification(compared, null, offset);
        }
        try (SourceLogs.Response response = source.fetch(new LinkedHashMap<>(Map.of(original, offset)), size.bytes(),
            (int) Math.min(size.bytes(), MAX_BYTES - bytes), 0)) {
          size.onResponse(response.bytes(), services.clock().millis() - sentAtMs);
          if (!response.has(original)) { // a quota applies, and only this connection knows how long to wait
            if (offset > from) {
              return new Verification(compared, null, offset);
            }
            Futures.sleep(100);
            continue;
          }
          Fetched fetched = response.of(original);
          if (fetched == null) { // retention has passed the offset, or the log is shorter
            boolean isBeyondEnd = source.highWatermarks(List.of(original)).of(original) <= offset;
            return new Verification(compared, null, isBeyondEnd ? null : Math.max(offset, sourceStart()));
          }
          StoredBatches batches = StoredBatches.of(fetched, offset, localEnd, TimestampRules.NONE, expansion);
          batches.requireValidStart();
          long to = Math.min(batches.end(), localEnd);
          if (to == offset) {
            if (offset >= fetched.stableEnd() || isCompactedAway(offset, offset > from ? 0 : sentAtMs - startedAtMs)) {
              break;
            }
            Futures.sleep(100);
            continue;
          }
          Overlap overlap = Overlap.compare(localPages(pages), batches, offset, to, gaps, expansion);
          compared += overlap.comparedRecords();
          if (overlap.firstDifference() != null) {
            return new Verification(compared, overlap.firstDifference(), null);
          }
          bytes += fetched.batches().remaining();
          offset = to;
        }
      }
    }
    return new Verification(compared, null, null);
  }

  /** Interprets empty responses below the last stable offset. A tiered source may still be downloading the records. */
  private boolean isCompactedAway(long offset, long emptyMs) {
    if (emptyMs > DOWNLOAD_MS) {
      throw SourceErrors.of("The source returns no records at offset " + offset + ", although it has later offsets.");
    }
    return emptyMs >= PartitionMirror.EMPTY_MS && services.view().image().settings(topic).compacts();
  }

  private Pages localPages(HeldMemory held) {
    return (offset, maxBytes) -> {
      held.hold(0);
      ByteBuffer page = services.records().readBatches(new ReadCommand(topic.name(), original.number(),
          new OffsetSpec.At(offset), maxBytes, 1, Integer.MAX_VALUE, 0, topic.id()), held).batches();
      if (!page.hasRemaining()) {
        throw ErrorCode.LEADER_NOT_AVAILABLE.exception("The leader has changed during the comparison. Retry it.");
      }
      return page;
    };
  }
}
