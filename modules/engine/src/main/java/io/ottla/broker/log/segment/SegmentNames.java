package io.ottla.broker.log.segment;

import java.util.List;

/**
 * Builds and parses the file names of segments. As in Kafka, a name is the base offset padded to 20 digits, so names
 * sort by offset and Kafka's tools recognize them. This class is stateless.
 */
public final class SegmentNames {
  public static final String LOG_SUFFIX = ".log";
  static final String INDEX_SUFFIX = ".index";
  static final String TIME_INDEX_SUFFIX = ".timeindex";
  /** The suffix of a producer snapshot, which is named after its offset. */
  public static final String PRODUCERS_SUFFIX = ".producers";
  /** The suffix of a file of evicted producers, which is named after a serial number. */
  public static final String EVICTED_PRODUCERS_SUFFIX = ".evicted";
  /** Appended to the file names of a segment that was removed from the log and awaits deletion. */
  public static final String DELETED_SUFFIX = ".deleted";
  /** Appended to the names of files that compaction is still writing. */
  public static final String CLEANED_SUFFIX = ".cleaned";
  /** Appended to the names of complete files that are about to replace other segments. */
  public static final String SWAP_SUFFIX = ".swap";
  private static final int DIGITS = 20;

  private SegmentNames() {
  }

  public static String log(long baseOffset) {
    return digits(baseOffset) + LOG_SUFFIX;
  }

  public static String index(long baseOffset) {
    return digits(baseOffset) + INDEX_SUFFIX;
  }

  public static String timeIndex(long baseOffset) {
    return digits(baseOffset) + TIME_INDEX_SUFFIX;
  }

  public static String producers(long offset) {
    return digits(offset) + PRODUCERS_SUFFIX;
  }

  public static String evictedProducers(long number) {
    return digits(number) + EVICTED_PRODUCERS_SUFFIX;
  }

  public static boolean isOfSegment(String name) {
    return isSegment(name, LOG_SUFFIX) || isSegment(name, INDEX_SUFFIX) || isSegment(name, TIME_INDEX_SUFFIX);
  }

  /** Returns the base offsets of the file names with this suffix, in ascending order. Ignores other names. */
  public static long[] baseOffsets(List<String> names, String suffix) {
    return names.stream().filter(name -> isSegment(name, suffix))
        .mapToLong(name -> Long.parseLong(name, 0, DIGITS, 10)).sorted().toArray();
  }

  private static boolean isSegment(String name, String suffix) {
    return name.length() == DIGITS + suffix.length() && name.endsWith(suffix)
        && name.chars().limit(DIGITS).allMatch(c -> c >= '0' && c <= '9') && name.charAt(0) == '0';
  }

  private static String digits(long baseOffset) {
    String number = Long.toString(baseOffset);
    return "0".repeat(DIGITS - number.length()) + number;
  }
}
