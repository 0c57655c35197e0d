package io.ottla.controller.raft;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The history of voter sets in the log: the set at the start of the log, and one set for each entry that changes it.
 * The latest set takes effect as soon as its entry is appended, and is reverted if that entry is truncated.
 */
final class VoterHistory {
  private final List<Change> changes = new ArrayList<>();

  VoterHistory(long index, VoterSet voters) {
    changes.add(new Change(index, voters));
  }

  /**
   * Rebuilds the history from the voter set of the newest snapshot, or the initial set if there is no snapshot, and
   * from the later voter set entries in the log.
   */
  static VoterHistory recover(LogView log, @Nullable Snapshot newest, VoterSet initial) {
    long from = newest == null ? 1 : newest.id().lastIndex() + 1;
    VoterHistory history = new VoterHistory(from - 1, newest == null ? initial : newest.voters());
    while (from <= log.lastIndex()) {
      for (LogEntry entry : log.read(from, 1_024, 1 << 20)) {
        if (entry.type() == EntryType.VOTER_SET) {
          history.appended(entry.index(), VoterSet.decode(entry.payload()));
        }
        from++;
      }
    }
    return history;
  }

  VoterSet newest() {
    return changes.getLast().voters();
  }

  /** Returns the index of the entry that contains the latest voter set, or the start of the log if no entry does. */
  long newestIndex() {
    return changes.getLast().index();
  }

  VoterSet at(long index) {
    for (int i = changes.size() - 1; i > 0; i--) {
      if (changes.get(i).index() <= index) {
        return changes.get(i).voters();
      }
    }
    return changes.getFirst().voters();
  }

  /** Returns whether the voter is in the set in effect at the given index or in any later set. */
  boolean namesSince(long index, ReplicaKey voter) {
    for (int i = changes.size() - 1; i >= 0; i--) {
      if (changes.get(i).voters().contains(voter)) {
        return true;
      }
      if (changes.get(i).index() <= index) {
        return false;
      }
    }
    return false;
  }

  void appended(long index, VoterSet voters) {
    changes.add(new Change(index, voters));
  }

  /** Removes the voter sets at or after the given index. Returns whether any set was removed. */
  boolean truncatedFrom(long index) {
    boolean changed = false;
    while (changes.size() > 1 && changes.getLast().index() >= index) {
      changes.removeLast();
      changed = true;
    }
    return changed;
  }

  /** Discards the voter sets that are obsolete now that the log starts after the given index. */
  void droppedTo(long index) {
    while (changes.size() > 1 && changes.get(1).index() <= index) {
      changes.removeFirst();
    }
  }

  /** Restarts the history after a snapshot has replaced the log. */
  void reset(long index, VoterSet voters) {
    changes.clear();
    changes.add(new Change(index, voters));
  }

  private record Change(long index, VoterSet voters) {}
}
