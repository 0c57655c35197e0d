package io.ottla.broker.lifecycle;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.text.ChecksummedText;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The durable set of a directory's logs that may lack records which this broker has acknowledged. A log is incomplete
 * from a lossy restart or its re-creation until its replica is in the ISR again. The ISR has the same information, but
 * a quorum recovery discards it. Thread-safe; queries never wait for a write.
 */
public final class IncompleteLogs {
  private static final String ALL = "*";

  private final Consumer<List<String>> file;
  /** Null stands for all logs. */
  private volatile @Nullable Set<TopicIdPartition> ids;

  /**
   * @param stored the content of the file, or null if it does not exist; a corrupt file stands for all logs
   * @param file durably replaces the lines of the file
   */
  IncompleteLogs(byte @Nullable [] stored, Consumer<List<String>> file) {
    this.file = file;
    List<String> lines = stored == null ? List.of() : ChecksummedText.decodeLines(stored);
    this.ids = lines == null || lines.contains(ALL) ? null
        : Set.copyOf(lines.stream().map(DirectoryState::parseReplica).toList());
  }

  public boolean contains(TopicIdPartition id) {
    Set<TopicIdPartition> now = ids;
    return now == null || now.contains(id);
  }

  public boolean isEmpty() {
    Set<TopicIdPartition> now = ids;
    return now != null && now.isEmpty();
  }

  synchronized void addAll() {
    if (ids != null) {
      file.accept(List.of(ALL));
      ids = null;
    }
  }

  public synchronized void add(Collection<TopicIdPartition> added) {
    Set<TopicIdPartition> now = ids;
    if (now != null && !now.containsAll(added)) {
      Set<TopicIdPartition> next = new HashSet<>(now);
      next.addAll(added);
      store(next);
    }
  }

  /** Removes all other logs from the set. */
  public synchronized void retain(Collection<TopicIdPartition> candidates) {
    Set<TopicIdPartition> next = Set.copyOf(candidates.stream().filter(this::contains).toList());
    if (!next.equals(ids)) {
      store(next);
    }
  }

  private void store(Set<TopicIdPartition> next) {
    file.accept(next.stream().sorted().map(DirectoryState::formatReplica).toList());
    ids = next;
  }
}
