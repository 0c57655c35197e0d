package io.ottla.controller.storage;

import io.ottla.controller.raft.SnapshotId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Builds and parses snapshot file names (last index and term), and defines the temporary and corrupt suffixes. */
final class SnapshotName {
  /** The suffix of a snapshot that this node is writing. */
  static final String WRITING = Directory.TEMPORARY;
  /** The suffix of a snapshot that is being received from another node. */
  static final String RECEIVING = ".incoming";
  /** The suffix of a snapshot that startup has moved aside because it is corrupt and not needed. */
  static final String CORRUPT = ".damaged";

  private static final Pattern FORM = Pattern.compile("(\\d{20})-(\\d{10,19})\\.snapshot");

  private SnapshotName() {
  }

  static String of(SnapshotId id) {
    return String.format("%020d-%010d.snapshot", id.lastIndex(), id.lastTerm());
  }

  /** Returns the snapshot id in a file name, or empty if the name is not that of a snapshot. */
  static Optional<SnapshotId> parse(String name) {
    Matcher matcher = FORM.matcher(name);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    try {
      SnapshotId id = new SnapshotId(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2)));
      return of(id).equals(name) ? Optional.of(id) : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty(); // the index or term is out of range
    }
  }

  /** Returns whether the name belongs to a partially written or partially received snapshot. */
  static boolean isUnfinished(String name) {
    return isFormer(name, WRITING) || isFormer(name, RECEIVING);
  }

  private static boolean isFormer(String name, String suffix) {
    return name.endsWith(suffix) && parse(name.substring(0, name.length() - suffix.length())).isPresent();
  }
}
