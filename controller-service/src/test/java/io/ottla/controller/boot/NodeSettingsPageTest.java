package io.ottla.controller.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.config.Setting;
import io.ottla.common.metadata.settings.ClusterConfigs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Generates the tables of node settings in docs/reference/settings.md; -Dottla.golden=update rewrites them. The test is
 * in this module because the controller decides which settings the metadata log stores.
 */
class NodeSettingsPageTest {
  private static final String START = "<!-- settings: written by NodeSettingsPageTest with -Dottla.golden=update -->";
  private static final String END = "<!-- /settings -->";
  private static final List<Subject> SUBJECTS = List.of(
      new Subject("Identity and listeners", "process|node|cluster|broker.rack|listeners|advertised|management"),
      new Subject("Controller quorum", "controller.quorum|metadata"),
      new Subject("Storage", "durability|log.(dirs?|flush|segment|index|journal)|num.recovery"),
      new Subject("Compaction", "log.cleaner"),
      new Subject("Topic defaults", "default|min.insync|num.partitions|auto.create|unclean|message"),
      new Subject("Replication and failover",
          "broker.(heartbeat|session)|replica|num.replica|controlled|auto.leader|leader"),
      new Subject("Producers and transactions", "producer|idempotency|transaction|transactional"),
      new Subject("Consumer groups", "offsets|group|consumer"),
      new Subject("HTTP and webhooks", "http|console|webhook"),
      new Subject("Kafka listeners", "connections|kafka"),
      new Subject("Client security",
          "ssl.(bundle.client|principal)|listener.security|authentication|allow|authorizer|super|sasl|bootstrap.admin"),
      new Subject("Security between nodes", "(broker|controller).secret|secret|ssl.(bundle.internal|internal)"),
      new Subject("Tiered storage", "remote"),
      new Subject("Mirrors", "mirror"),
      new Subject("Fault injection", "faults"));
  /** The settings that the first active controller copies to the metadata log. */
  private static final Set<String> STORED = ControllerSettings.control(
      NodeSettings.read(Map.of("process.roles", "controller", "node.id", "1", NodeConfig.HOST_NAME, "host",
          "controller.quorum.initial.voters", "1@localhost:9090", ClusterConfigs.AUTO_CREATE_TOPICS, "true")),
      "cluster", true).clusterConfigs().keySet();
  /** The settings that become the cluster's identity and its first user. */
  private static final Set<String> BOOTSTRAP_ONLY = Set.of("cluster.id", "bootstrap.admin.password.file");

  private record Subject(String heading, Pattern names) {
    /** Takes a regular expression for the first words of the names, in which a dot is literal. */
    Subject(String heading, String prefixes) {
      this(heading, Pattern.compile("(" + prefixes.replace(".", "\\.") + ")(\\..*)?"));
    }

    boolean contains(Setting setting) {
      return names.matcher(setting.name()).matches();
    }
  }

  @Test
  void everySettingHasExactlyOneSubject() {
    for (Setting setting : Setting.all()) {
      assertThat(SUBJECTS).filteredOn(subject -> subject.contains(setting)).as(setting.name()).hasSize(1);
    }
  }

  @ParameterizedTest
  @CsvSource({"log.dirs, Restart", "min.insync.replicas, Bootstrap or runtime", "durability, Bootstrap",
      "num.partitions, Bootstrap or runtime", "log.segment.bytes, Restart or runtime"})
  void aSettingThatTheMetadataLogStoresDoesNotChangeWithARestart(String name, String expected) {
    assertThat(takesEffect(name)).isEqualTo(expected);
  }

  @Test
  void thePageListsEverySetting() throws IOException {
    Path page = Path.of(System.getProperty("ottla.root", ".."), "docs/reference/settings.md");
    StringBuilder tables = new StringBuilder(START + "\n\n");
    for (Subject subject : SUBJECTS) {
      tables.append("### ").append(subject.heading())
          .append("\n\n| Setting | Default | Takes effect at | Description |\n|---|---|---|---|\n");
      Setting.all().stream().filter(subject::contains).forEach(setting -> tables.append(row(setting)));
      tables.append('\n');
    }
    String text = Files.readString(page);
    String updated = text.substring(0, text.indexOf(START)) + tables + text.substring(text.indexOf(END));
    if ("update".equals(System.getProperty("ottla.golden"))) {
      Files.writeString(page, updated);
    }
    assertThat(Files.readString(page)).isEqualTo(updated);
  }

  private static String row(Setting setting) {
    String value = setting.defaultValue().isEmpty() ? "–" : "`" + setting.defaultValue() + "`";
    return "| `%s` | %s | %s | %s |\n".formatted(setting.name(), value, takesEffect(setting.name()), setting.meaning());
  }

  private static String takesEffect(String name) {
    return (STORED.contains(name) || BOOTSTRAP_ONLY.contains(name) ? "Bootstrap" : "Restart")
        + (ClusterConfigs.isDynamic(name) ? " or runtime" : "");
  }
}
