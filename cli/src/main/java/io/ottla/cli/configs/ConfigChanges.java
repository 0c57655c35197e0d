package io.ottla.cli.configs;

import io.ottla.cli.client.Maintenance;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** The settings that a command sets and resets atomically. */
public final class ConfigChanges {
  @Option(names = "--config", paramLabel = "KEY=VALUE", description = "A setting to store; repeatable.")
  private Map<String, String> configs = new LinkedHashMap<>();
  @Option(names = "--reset", paramLabel = "KEY", description = "A setting to reset to its default; repeatable.")
  private List<String> resets = new ArrayList<>();
  @Option(names = "--dry-run", description = "Validate the settings without changing them.")
  private boolean dryRun;

  public boolean isEmpty() {
    return configs.isEmpty() && resets.isEmpty();
  }

  public boolean isDryRun() {
    return dryRun;
  }

  public Maintenance.Changes get() {
    return new Maintenance.Changes(configs, resets, dryRun);
  }

  /** Adds the changes to a command's JSON output. */
  public void report(ObjectNode changed) {
    changed.put("dryRun", dryRun);
    configs.forEach(changed.putObject("set")::put);
    resets.forEach(changed.putArray("reset")::add);
  }

  @Override
  public String toString() {
    return Stream.concat(configs.entrySet().stream().map(one -> one.getKey() + "=" + one.getValue()),
        resets.stream().map(name -> name + " back to its default")).collect(Collectors.joining(", "));
  }
}
