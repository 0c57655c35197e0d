package io.ottla.cli.backup;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Credentials;
import io.ottla.cli.client.Groups;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Maintenance.Changes;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.NewTopic;
import io.ottla.cli.client.Topics.Summary;
import io.ottla.cli.produce.InputFormat;
import io.ottla.cli.produce.InputOptions;
import io.ottla.cli.produce.InputOptions.LineEnds;
import io.ottla.cli.produce.ProduceRun;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.Console.Terminals;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Puts a backup into a cluster that has none of its topics. Records go to the partitions that they came from, in their order and with their times;
 * offsets begin at 0 again, and those of groups are moved accordingly.
 */
public final class Restore {
  /** With these, records keep their times, and none is refused for its. What the topic had itself is set afterwards. */
  private static final Map<String, String> ABOUT_TIMES = Map.of("message.timestamp.type", "CreateTime",
      "message.timestamp.before.max.ms", Long.toString(Long.MAX_VALUE), "message.timestamp.after.max.ms",
      Long.toString(Long.MAX_VALUE));
  private static final int IN_FLIGHT = 8;
  private static final int BATCH_RECORDS = 500;
  private static final int BATCH_BYTES = 512 << 10;
  private static final Duration RETRY_FOR = Duration.ofMinutes(1);

  private final Console console;
  private final ClusterClient client;
  private final Credentials credentials;
  private final Topics topics;
  private final Maintenance maintenance;

  public Restore(Console console, ClusterClient client, Credentials credentials) {
    this.console = console;
    this.client = client;
    this.credentials = credentials;
    this.topics = new Topics(client);
    this.maintenance = new Maintenance(client);
  }

  /**
   * Restores everything, or some topics with what groups have committed there.
   *
   * @param only names of topics; all, and all else, when empty
   * @param replicationFactor of all topics, instead of the one that each had
   * @param withUsers whether users, API keys, access control entries and quotas are restored with all else
   */
  public void read(Path path, List<String> only, OptionalInt replicationFactor, boolean withUsers)
      throws IOException, InterruptedException {
    BackupDirectory directory = new BackupDirectory(path);
    JsonNode cluster = directory.cluster();
    List<JsonNode> wanted = wanted(cluster.path("topics"), only);
    boolean users = withUsers && only.isEmpty() && cluster.has(StoredCredentials.FIELD);
    ObjectNode missing = users ? restoreRights(cluster) : Json.object();
    Map<Partition, SortedMap<Long, Long>> offsets = offsets(cluster.path("groups"));
    for (JsonNode topic : wanted) {
      String name = name(topic);
      topics.create(new NewTopic(name, OptionalInt.of(topic.path("partitions").asInt()),
          replicationFactor.isPresent() ? replicationFactor : OptionalInt.of(topic.path("replication_factor").asInt()),
          whileRestoring(topic.path("configs"))));
      console.say("restoring " + name);
      writeRecords(directory, name, topic.path("partitions").asInt());
      Map<String, String> stored = configs(topic.path("configs"));
      stored.keySet().retainAll(ABOUT_TIMES.keySet());
      maintenance.alterConfigs(name, new Changes(stored,
          ABOUT_TIMES.keySet().stream().filter(setting -> !stored.containsKey(setting)).toList(), false));
      translate(directory, name, offsets);
    }
    Groups groups = new Groups(client);
    offsets.keySet().removeIf(partition -> wanted.stream().noneMatch(topic -> partition.topic().equals(name(topic))));
    for (JsonNode group : cluster.path("groups")) {
      restore(groups, group, offsets);
    }
    if (only.isEmpty()) {
      restoreDefaults(cluster.path("configs"), replicationFactor);
    }
    console.print("restored " + wanted.size() + " topics");
    if (users) {
      restoreUsers(missing); // last: nobody writes to what is not whole yet, and no quota slows this down
    }
  }

  /**
   * Before any topic: without entries it may be open to all.
   *
   * @return all that the cluster lacked
   */
  private ObjectNode restoreRights(JsonNode cluster) throws InterruptedException {
    try {
      ObjectNode missing = missingUsers(cluster);
      credentials.make(StoredCredentials.rights(missing));
      return missing;
    } catch (CommandFailure failure) {
      throw new CommandFailure(failure.exitCode(), "no topic was restored, since users cannot be: " + failure.text(),
          (failure.hint().isEmpty() ? "" : failure.hint() + "; ") + "--without-users leaves them out");
    }
  }

  /** Restores only users, API keys, access control entries and quotas. What is there already stays. */
  public void readUsers(Path path) throws IOException, InterruptedException {
    JsonNode cluster = new BackupDirectory(path).cluster();
    if (!cluster.has(StoredCredentials.FIELD)) {
      throw new CommandFailure(ExitCode.NOT_FOUND, "the backup has no users");
    }
    restoreUsers(missingUsers(cluster));
  }

  private ObjectNode missingUsers(JsonNode cluster) throws InterruptedException {
    return StoredCredentials.missing(cluster.path(StoredCredentials.FIELD), credentials.read(client.clusterId()),
        console::say);
  }

  private void restoreUsers(ObjectNode missing) throws InterruptedException {
    credentials.make(missing);
    console.print("restored " + StoredCredentials.count(missing));
    StoredCredentials.logins(missing).forEach(console::print);
  }

  private static String name(JsonNode topic) {
    return topic.path("name").asText();
  }

  /** Those topics of the backup; none may exist. */
  private List<JsonNode> wanted(JsonNode all, List<String> only) {
    List<JsonNode> wanted = new ArrayList<>();
    all.forEach(wanted::add);
    Set<String> missing = new TreeSet<>(only);
    wanted.forEach(topic -> missing.remove(name(topic)));
    if (!missing.isEmpty()) {
      throw new CommandFailure(ExitCode.NOT_FOUND, "the backup has no topics " + String.join(", ", missing));
    }
    wanted.removeIf(topic -> !only.isEmpty() && !only.contains(name(topic)));
    Set<String> taken = new TreeSet<>(topics.list().stream().map(Summary::name).toList());
    taken.retainAll(wanted.stream().map(Restore::name).toList());
    if (!taken.isEmpty()) {
      throw new CommandFailure(ExitCode.CONFLICT, "there are already topics " + String.join(", ", taken)
          + "; nothing was restored", "restore into a new cluster, or others with --topic, or delete these first");
    }
    return wanted;
  }

  private static Map<String, String> configs(JsonNode stored) {
    Map<String, String> configs = new LinkedHashMap<>();
    stored.properties().forEach(one -> configs.put(one.getKey(), one.getValue().asText()));
    return configs;
  }

  private static Map<String, String> whileRestoring(JsonNode stored) {
    Map<String, String> configs = configs(stored);
    configs.putAll(ABOUT_TIMES);
    return configs;
  }

  /** Last, since topics that do not set these would feel them while their records come. */
  private void restoreDefaults(JsonNode stored, OptionalInt replicationFactor) {
    Map<String, String> defaults = configs(stored);
    replicationFactor.ifPresent(factor -> defaults.put("default.replication.factor", Integer.toString(factor)));
    if (!defaults.isEmpty()) {
      maintenance.alterClusterConfigs(new Changes(defaults, List.of(), false));
    }
  }

  private void writeRecords(BackupDirectory directory, String topic, int partitions)
      throws IOException, InterruptedException {
    InputOptions input = InputOptions.BACKUP;
    ProduceRun.Request request = new ProduceRun.Request(topic, input, null, "all", IN_FLIGHT, BATCH_RECORDS,
        BATCH_BYTES, RETRY_FOR, false, false, false, false);
    try (InputStream records = directory.readRecords(topic)) {
      Console in = new Console(records, new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8),
          console.err(), Terminals.NONE, false);
      int result = new ProduceRun(in, client, request, partitions).run();
      if (result != ExitCode.OK) {
        throw new CommandFailure(result, "topic " + topic + " is incomplete, and those after it are missing",
            "delete the restored topics and begin again");
      }
    }
  }

  // ---- groups

  /** The offsets of all groups, each to be given its new value. */
  private static Map<Partition, SortedMap<Long, Long>> offsets(JsonNode groups) {
    Map<Partition, SortedMap<Long, Long>> offsets = new HashMap<>();
    for (JsonNode group : groups) {
      for (JsonNode one : group.path("offsets")) {
        offsets.computeIfAbsent(partition(one), _ -> new TreeMap<>()).put(one.path("offset").asLong(), 0L);
      }
    }
    return offsets;
  }

  private static Partition partition(JsonNode offset) {
    return new Partition(offset.path("topic").asText(), offset.path("partition").asInt());
  }

  /** An offset becomes the number of records before it. */
  private static void translate(BackupDirectory directory, String topic, Map<Partition, SortedMap<Long, Long>> offsets)
      throws IOException {
    if (offsets.keySet().stream().noneMatch(partition -> partition.topic().equals(topic))) {
      return;
    }
    try (BufferedReader lines = new BufferedReader(
        new InputStreamReader(directory.readRecords(topic), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        Place place = place(line);
        SortedMap<Long, Long> known = offsets.get(new Partition(topic, place.partition()));
        if (known != null) {
          known.tailMap(place.offset() + 1).replaceAll((_, before) -> before + 1);
        }
      }
    }
  }

  private record Place(int partition, long offset) {}

  /** These stand at the beginning of a line, before what may be long. */
  private static Place place(String line) throws IOException {
    try (JsonParser json = Json.mapper().createParser(line)) {
      int partition = -1;
      json.nextToken();
      while (json.nextToken() != null) {
        String field = json.currentName();
        json.nextToken();
        if (field.equals("partition")) {
          partition = json.getIntValue();
        } else if (field.equals("offset")) {
          return new Place(partition, json.getLongValue());
        }
      }
    }
    throw new IOException("a record has no offset: " + line);
  }

  private static void restore(Groups groups, JsonNode group, Map<Partition, SortedMap<Long, Long>> offsets) {
    Map<Partition, Long> moved = new LinkedHashMap<>();
    for (JsonNode one : group.path("offsets")) {
      SortedMap<Long, Long> known = offsets.get(partition(one));
      if (known != null) {
        moved.put(partition(one), known.getOrDefault(one.path("offset").asLong(), 0L));
      }
    }
    if (!moved.isEmpty()) {
      groups.reset(group.path("group").asText(), moved);
    }
  }
}
