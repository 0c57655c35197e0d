package io.ottla.broker.checkpoint;

import io.ottla.broker.remote.bucket.AdoptionMarker;
import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.Content;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/** The checkpoints in the bucket, which are ordered by their metadata index and then by their time. Thread-safe. */
public final class CheckpointStore {
  static final int KEPT = 10;
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointStore.class);
  private static final Pattern NAME = Pattern.compile("(0\\d{19})-(\\d{15})\\.json");
  private static final Pattern CLUSTER_ID = Pattern.compile("(?!\\.{1,2}$)[^/\\p{Cntrl}]{1,255}");
  private static final int MAX_LISTED = 1_000;
  private static final int MAX_BYTES = 1 << 30;

  private final Bucket bucket;
  private volatile boolean readable;

  public CheckpointStore(Bucket bucket) {
    this.bucket = bucket;
  }

  record Name(String key, long index, long timeMs, long size) {}

  record Loaded(Name name, ObjectNode json) {}

  static boolean isClusterId(String text) {
    return CLUSTER_ID.matcher(text).matches();
  }

  static String directory(String clusterId) {
    return clusterId + "/checkpoints/";
  }

  /** Returns the directories at the top of the prefix. Each cluster has one. */
  List<String> clusterIds() {
    List<String> ids = new ArrayList<>();
    for (Bucket.Entry entry : bucket.entries("", true)) {
      String id = entry.key().substring(0, entry.key().length() - 1);
      if (entry.isDirectory() && isClusterId(id) && ids.add(id) && ids.size() == MAX_LISTED) {
        break;
      }
    }
    return ids;
  }

  /** Returns a cluster's checkpoints, newest first. */
  List<Name> list(String clusterId) {
    return list(clusterId, () -> {});
  }

  private List<Name> list(String clusterId, Runnable ifAdopted) {
    String directory = directory(clusterId);
    List<Name> names = new ArrayList<>();
    for (Bucket.Entry entry : bucket.entries(directory, false)) {
      if (entry.key().equals(AdoptionMarker.key(clusterId))) {
        ifAdopted.run();
      }
      Matcher name = NAME.matcher(entry.key().substring(directory.length()));
      if (name.matches() && name.group(1).compareTo("09") < 0) {
        names.add(new Name(entry.key(), Long.parseLong(name.group(1)), Long.parseLong(name.group(2)), entry.size()));
        if (names.size() > MAX_LISTED) {
          names.removeFirst();
        }
      }
    }
    return names.reversed();
  }

  /** Lists the writer's checkpoints, and throws if its cluster is adopted, so that an idle cluster reports that too. */
  List<Name> listOwn(String clusterId) {
    return list(clusterId, () -> AdoptionMarker.requireAbsent(bucket, clusterId));
  }

  /**
   * Returns the first of these checkpoints that is intact, or null if none is. An unavailable bucket is an error,
   * because an older checkpoint must not be mistaken for the newest.
   *
   * @param reserve is given each object's size before its download
   */
  @Nullable
  Loaded firstValid(String clusterId, List<Name> names, LongConsumer reserve) {
    return firstValid(clusterId, names, reserve, _ -> {});
  }

  /** @param problems receives a sentence for each skipped checkpoint that has a valid checksum */
  @Nullable
  Loaded firstValid(String clusterId, List<Name> names, LongConsumer reserve, Consumer<String> problems) {
    for (Name name : names) {
      ObjectNode json;
      try {
        json = name.size() == 0 || name.size() > MAX_BYTES ? null : load(name, reserve);
      } catch (BucketException e) {
        if (e.reason() != BucketException.Reason.MISSING) {
          throw e;
        }
        // During a failover, the previous writer can prune a checkpoint after this broker has listed it.
        LOG.info("event=cluster_checkpoint_gone key={}", name.key());
        continue;
      }
      if (json != null && json.path("cluster_id").asString().equals(clusterId)) {
        return new Loaded(name, json);
      }
      if (json != null) {
        problems.accept("In " + name.key() + ", the field cluster_id "
            + (json.has("cluster_id") ? "names another cluster." : "is missing."));
      }
      LOG.warn("event=cluster_checkpoint_unreadable key={}", name.key());
    }
    return null;
  }

  private @Nullable ObjectNode load(Name name, LongConsumer reserve) {
    reserve.accept(name.size());
    try {
      return CheckpointJson.decode(bucket.read(name.key(), 0, (int) name.size()));
    } catch (BucketException e) {
      if (e.reason() != BucketException.Reason.CORRUPT) {
        throw e;
      }
      return null;
    }
  }

  Name put(String clusterId, long index, long timeMs, ObjectNode checkpoint) {
    String key = directory(clusterId) + String.format(Locale.ROOT, "%020d-%015d.json", index, timeMs);
    byte[] bytes = CheckpointJson.encode(checkpoint);
    bucket.put(key, Content.of(bytes));
    // Uploads wait for a checkpoint, so no record leaves the disk for a bucket that this broker may only write to.
    if (!readable) {
      bucket.read(key, 0, 1);
      readable = true;
    }
    return new Name(key, index, timeMs, bytes.length);
  }

  /** Deletes the oldest checkpoints. Those with later names than the written one may be corrupt, and do not count. */
  void prune(Name written, List<Name> others) {
    others.stream().map(Name::key).filter(key -> key.compareTo(written.key()) < 0).skip(KEPT - 1)
        .forEach(bucket::delete);
  }
}
