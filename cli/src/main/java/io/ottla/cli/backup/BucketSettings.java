package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Adapts a restored topic's settings of tiered storage to the target cluster, which may have no bucket. */
final class BucketSettings {
  static final String TIERED = "remote.storage.enable";
  static final String COPIED = "remote.backup.enable";
  static final String DELETE_ON_DISABLE = "remote.log.delete.on.disable";
  private static final Pattern NAME = Pattern.compile("(log\\.)?(remote|local\\.retention)\\..*");

  private BucketSettings() {
  }

  /**
   * Returns the topic-level settings without those that the target would reject. An inherited copy becomes a topic
   * setting.
   *
   * @param hasBucket queries the target cluster, and is called only if the topic has a setting of tiered storage
   */
  static Map<String, String> adapt(Map<String, String> stored, Map<String, String> sourceDefaults,
      BooleanSupplier hasBucket, Consumer<String> notices) {
    Map<String, String> own = new TreeMap<>(stored);
    boolean copied = own.getOrDefault("cleanup.policy", sourceDefaults.getOrDefault("log.cleanup.policy", ""))
        .contains("compact") && "true".equals(own.getOrDefault(COPIED, sourceDefaults.get("log." + COPIED)));
    own.remove(COPIED, "true");
    boolean tiered = own.remove(TIERED, "true");
    if (copied || tiered) {
      own.put(copied ? COPIED : TIERED, "true");
    }
    return usable(own, hasBucket, notices);
  }

  /** Returns topic or cluster settings, without those of tiered storage if the target has no bucket. */
  static Map<String, String> usable(Map<String, String> settings, BooleanSupplier hasBucket, Consumer<String> notices) {
    Map<String, String> usable = new LinkedHashMap<>(settings);
    List<String> names = settings.keySet().stream().filter(NAME.asMatchPredicate()).toList();
    if (!names.isEmpty() && !hasBucket.getAsBoolean()) {
      names.forEach(
          name -> notices.accept(name + "=" + usable.remove(name) + " is omitted, because this cluster has no bucket"));
    }
    return usable;
  }

  /** Returns whether a cluster has a bucket. If the client may not know, the creation of the topic decides. */
  static boolean hasBucket(ClusterClient client) {
    Reply reply = client.read(client.cluster() + "/storage", ClusterClient.JSON);
    return reply.status() == 403 || ClusterClient.checked(reply).json().path("is_enabled").asBoolean();
  }
}
