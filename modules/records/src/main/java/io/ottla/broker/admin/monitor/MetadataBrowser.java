package io.ottla.broker.admin.monitor;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.catalog.MetadataSource.MetadataPage;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.common.security.AclOperation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the committed metadata log from the controllers, which works without a leader. Thread-safe. */
public final class MetadataBrowser {
  private static final int MAX_PAGE_BYTES = 256 * 1024;
  /** The heap of a converted entry, as a multiple of its stored size. */
  private static final int HEAP_FACTOR = 8;

  private final NodeQueries nodes;
  private final QuorumMonitor quorum;
  private final Access access;

  /** @param next the index from which the following page starts */
  public record LogPage(List<LogPageEntry> entries, long next, long logStartIndex, long commitIndex) {}

  /** @param records empty if the entry concerns only the quorum, or if the caller may see none of its records */
  public record LogPageEntry(long index, long term, List<Map<String, @Nullable Object>> records) {}

  public MetadataBrowser(NodeQueries nodes, QuorumMonitor quorum, Access access) {
    this.nodes = nodes;
    this.quorum = quorum;
    this.access = access;
  }

  /**
   * Returns up to {@code max} entries, and fewer if they are large.
   *
   * @param from the first index, or null for the start of the log
   * @throws OttlaException OFFSET_TRIMMED if the entry is only in a snapshot; CONTROLLER_NOT_AVAILABLE
   */
  public LogPage read(AuthorizedAdmin cluster, RequestContext context, @Nullable Long from, int max,
      HeldMemory memory) {
    cluster.requireOnCluster(AclOperation.DESCRIBE);
    memory.addUpToAll((long) MAX_PAGE_BYTES * quorum.controllers().size());
    long first = from == null ? 1 : from;
    MetadataPage page = fetch(cluster, first);
    if (from == null && page.logStartIndex() > first) {
      first = page.logStartIndex();
      page = fetch(cluster, first);
    }
    if (page.logStartIndex() > first) {
      throw new OttlaException(ErrorCode.OFFSET_TRIMMED, "Entry " + first + " was removed from the metadata log, which "
          + "now starts at index " + page.logStartIndex() + ".", Map.of("log_start_index", page.logStartIndex()));
    }
    RecordView view =
        new RecordView(cluster.image(), (operation, type, name) -> access.allows(context, operation, type, name));
    List<LogPageEntry> entries = new ArrayList<>();
    for (MetadataPage.Entry entry : page.entries().subList(0, Math.min(max, page.entries().size()))) {
      memory.addUpToAll((long) HEAP_FACTOR * entry.records().length);
      entries.add(new LogPageEntry(entry.index(), entry.term(), view.of(MetadataJson.decode(entry.records()))));
    }
    return new LogPage(entries, first + entries.size(), page.logStartIndex(), page.commitIndex());
  }

  /**
   * Queries all controllers concurrently. Returns the first page from a controller that has the entry and is not behind
   * this broker, and otherwise the most useful page.
   */
  private MetadataPage fetch(AuthorizedAdmin cluster, long from) {
    long applied = cluster.image().index();
    CompletableFuture<MetadataPage> complete = new CompletableFuture<>();
    Queue<MetadataPage> pages = new ConcurrentLinkedQueue<>();
    Consumer<MetadataPage> received = page -> {
      pages.add(page);
      if (page.logStartIndex() <= from && page.commitIndex() >= applied) {
        complete.complete(page);
      }
    };
    CompletableFuture<?>[] queries = quorum.controllers().stream()
        .map(controller -> Responses.within(Responses.WAIT_MS, nodes.metadata(controller, from, MAX_PAGE_BYTES))
            .thenAccept(
                response -> response.filter(page -> page.clusterId().equals(cluster.clusterId())).ifPresent(received)))
        .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.anyOf(complete, CompletableFuture.allOf(queries)).join();
    return complete.isDone() ? complete.join()
        : pages.stream()
            .max(Comparator.<MetadataPage>comparingLong(page -> -Math.max(from, page.logStartIndex()))
                .thenComparingLong(MetadataPage::commitIndex))
            .orElseThrow(() -> ErrorCode.CONTROLLER_NOT_AVAILABLE
                .exception("Cannot read the metadata log because no controller responds. Retry the request."));
  }
}
