package io.ottla.cli.configs;

import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Prints settings and their sources as a table or as JSON. */
public final class ConfigReport {
  private ConfigReport() {
  }

  /**
   * @param shown selects the sources whose settings are printed; a setting with a warning is always printed
   */
  public static void print(Console console, JsonNode configs, Predicate<String> shown, boolean json) {
    Table table = new Table("SETTING", "VALUE", "FROM");
    var array = Json.array();
    for (JsonNode config : configs) {
      String from = source(config.path("source").asString());
      if (shown.test(from) || config.has("warning")) {
        table.row(config.path("name").asString(), config.path("value").asString(), from);
        var entry = array.addObject().put("name", config.path("name").asString())
            .put("value", config.path("value").asString()).put("from", from);
        if (config.has("warning")) {
          entry.set("warning", config.path("warning"));
          console.printErr("warning: " + config.path("warning").asString());
        }
      }
    }
    if (json) {
      console.print(Json.compact(array));
    } else {
      table.printTo(console);
    }
  }

  private static String source(String name) {
    return switch (name) {
      case "DYNAMIC_TOPIC_CONFIG" -> "topic";
      case "DYNAMIC_BROKER_CONFIG" -> "broker";
      case "STATIC_BROKER_CONFIG" -> "node";
      case "DEFAULT_CONFIG" -> "default";
      default -> "cluster";
    };
  }
}
