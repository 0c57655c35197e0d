package io.ottla.broker.remote.format;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.ottla.common.id.TopicIdPartition;
import java.util.Comparator;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a partition's objects, relative to the bucket's prefix. Each name has the writer's leader epoch, the
 * generation and a random part, so no attempt overwrites the object of another attempt.
 */
public final class ObjectKeys {
  private static final String LOG = ".log";
  private static final String META = ".meta";
  private static final String PRODUCERS = ".producers";
  private static final String COPY = "copy/";
  private static final Pattern KEY = Pattern.compile("([^/[:cntrl:]]{1,255})"
      + "/([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/(\\d{1,9})/(copy/)?([^/]+)");
  private static final String TAIL = "-(\\d{1,18})-[0-9a-f]{16}";
  private static final Pattern DATA = Pattern.compile("(00\\d{18})-(\\d{1,10})" + TAIL + "\\.(log|meta|producers)");
  private static final Pattern JSON =
      Pattern.compile("(?:detached-)?(manifest|page)-(\\d{1,10})-(\\d{1,18})" + TAIL + "\\.json");

  private ObjectKeys() {
  }

  public enum Type {
    LOG,
    META,
    PRODUCERS,
    MANIFEST,
    PAGE
  }

  /**
   * A parsed key.
   *
   * @param copy whether the object belongs to the copy of a compacted partition
   * @param number the number of the manifest that the key belongs to, or the base offset of a data object
   */
  public record Name(String key, String clusterId, TopicIdPartition partition, boolean copy, Type type, int leaderEpoch,
      long number, long generation) {
    /** Orders the manifests of one directory. */
    public static final Comparator<Name> OLDEST_FIRST = Comparator.comparingLong(Name::generation)
        .thenComparingInt(Name::leaderEpoch).thenComparingLong(Name::number).thenComparing(Name::key);
  }

  /** Returns the prefix of all keys of a topic. Like every directory, it ends with a slash. */
  public static String topicDirectory(String clusterId, UUID topicId) {
    return clusterId + "/" + topicId + "/";
  }

  public static String directory(String clusterId, TopicIdPartition partition) {
    return topicDirectory(clusterId, partition.topicId()) + partition.partition() + "/";
  }

  /** Returns the directory for the copy of a compacted partition. */
  public static String copyDirectory(String clusterId, TopicIdPartition partition) {
    return directory(clusterId, partition) + COPY;
  }

  /** Returns the key of the empty object that marks a restored copy as downloaded. No other key has generation 0. */
  public static String downloadMarker(String copyDirectory) {
    return page(copyDirectory, 0, 0, 0, 0);
  }

  /** Returns the prefix that replaces the directory in the keys of manifests whose objects are no part of the log. */
  public static String detached(String directory) {
    return directory + "detached-";
  }

  public static String log(String directory, long baseOffset, int leaderEpoch, long generation, long random) {
    return directory + String.format(Locale.ROOT, "%020d-%d-%d-%016x", baseOffset, leaderEpoch, generation, random)
        + LOG;
  }

  /** Returns the key of the {@link ObjectMeta} for a key that {@link #log} has returned. */
  public static String meta(String logKey) {
    return logKey.substring(0, logKey.length() - LOG.length()) + META;
  }

  /** Returns the key of the producer state at the end of the object with a key that {@link #log} has returned. */
  public static String producers(String logKey) {
    return logKey.substring(0, logKey.length() - LOG.length()) + PRODUCERS;
  }

  /** Returns the prefix of the keys of all manifests in a directory. */
  public static String manifests(String directory) {
    return directory + "manifest-";
  }

  public static String manifest(String directory, int leaderEpoch, long number, long generation, long random) {
    return json(manifests(directory), leaderEpoch, number, generation, random);
  }

  public static String page(String directory, int leaderEpoch, long number, long generation, long random) {
    return json(directory + "page-", leaderEpoch, number, generation, random);
  }

  private static String json(String prefix, int leaderEpoch, long number, long generation, long random) {
    return prefix + String.format(Locale.ROOT, "%d-%d-%d-%016x.json", leaderEpoch, number, generation, random);
  }

  /** Returns the directory that contains the key. */
  public static String directoryOf(String key) {
    return key.substring(0, key.lastIndexOf('/') + 1);
  }

  /** Returns the parts of a key, or null if this class cannot have created the key. */
  public static @Nullable Name parse(String key) {
    Matcher path = KEY.matcher(key);
    if (!path.matches() || group(path, 1).equals(".") || group(path, 1).equals("..")) {
      return null;
    }
    Matcher data = DATA.matcher(group(path, 5));
    if (data.matches()) {
      return name(path, group(data, 4), group(data, 2), group(data, 1), group(data, 3));
    }
    Matcher json = JSON.matcher(group(path, 5));
    return json.matches() ? name(path, group(json, 1), group(json, 2), group(json, 3), group(json, 4)) : null;
  }

  /** Returns a group that is part of every match. */
  private static String group(Matcher matcher, int number) {
    return Objects.requireNonNull(matcher.group(number));
  }

  private static @Nullable Name name(Matcher path, String type, String epoch, String number, String generation) {
    if (Long.parseLong(epoch) > Integer.MAX_VALUE) {
      return null;
    }
    return new Name(path.group(), group(path, 1),
        new TopicIdPartition(UUID.fromString(group(path, 2)), Integer.parseInt(group(path, 3))), path.group(4) != null,
        Type.valueOf(type.toUpperCase(Locale.ROOT)), Integer.parseInt(epoch), Long.parseLong(number),
        Long.parseLong(generation));
  }

  /** Validates a key that was read from the bucket, so that a manifest cannot name an arbitrary object. */
  public static Name require(String key, Type type) {
    Name name = parse(key);
    if (name == null || name.type() != type) {
      throw new RemoteFormatException("'" + key + "' is not a valid key for an object of type " + type);
    }
    return name;
  }
}
