package io.ottla.controller.storage;

/**
 * A segment file of the metadata log: a {@link SegmentHeader} followed by frames starting at {@code baseIndex}. The
 * header and the file's name are durable before the first frame is written.
 */
public record Segment(long baseIndex, SharedFile shared) {
  /**
   * The name suffix of a segment that is about to replace all other segments in a log reset. The file contains only a
   * header, and is durable before the first old segment is deleted.
   */
  static final String REPLACEMENT = ".reset";

  static String name(long baseIndex) {
    return String.format("%020d.log", baseIndex);
  }

  static boolean isName(String name) {
    return name.length() == 24 && name.endsWith(".log") && name.chars().limit(20).allMatch(Character::isDigit);
  }

  static boolean isReplacement(String name) {
    return name.endsWith(REPLACEMENT) && isName(name.substring(0, name.length() - REPLACEMENT.length()));
  }

  static long baseIndex(String name) {
    return Long.parseLong(name.substring(0, 20));
  }

  /** Durably creates a segment file with its header, overwriting any file left by an interrupted creation. */
  public static Segment create(Directory directory, String name, SegmentHeader header) {
    DiskFile file = directory.open(name);
    file.truncate(0);
    file.write(header.encode(), 0);
    file.flush();
    directory.flush();
    return of(header.baseIndex(), file);
  }

  static Segment of(long baseIndex, DiskFile file) {
    return new Segment(baseIndex, new SharedFile(file));
  }

  String name() {
    return name(baseIndex);
  }

  /** Returns the underlying file. Only the storage thread may use it. */
  public DiskFile file() {
    return shared.disk();
  }
}
