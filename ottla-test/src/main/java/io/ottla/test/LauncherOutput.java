package io.ottla.test;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Parses the launcher's output. It uses no JSON library, because that library would reach the user's class path. */
final class LauncherOutput {
  private static final Pattern NODE = Pattern.compile(
      "(?s)\"id\"\\s*:\\s*(\\d+).*?\"clientUrl\"\\s*:\\s*(?:null|\"([^\"]+)\").*?"
          + "\"kafkaAddress\"\\s*:\\s*(?:null|\"([^\"]+)\")");
  private static final Pattern JSON_ERROR = Pattern.compile("(?s)\\{\"error\":.*?\"message\":\"(.*)\",\"hint\":");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(u\\p{XDigit}{4}|.)");

  private LauncherOutput() {
  }

  record Broker(int id, String httpUrl, String kafkaAddress) {}

  /** Returns the brokers in the output of {@code up --json} or {@code dev --json}. */
  static List<Broker> brokers(String json) {
    List<Broker> brokers = NODE.matcher(json).results().filter(node -> node.group(2) != null)
        .map(node -> new Broker(Integer.parseInt(node.group(1)), node.group(2), node.group(3))).toList();
    if (brokers.isEmpty() || brokers.stream().anyMatch(broker -> broker.kafkaAddress() == null)) {
      throw new IllegalStateException("Ottla's launcher did not report an HTTP and a Kafka address for every broker: "
          + json);
    }
    return brokers;
  }

  /** Returns the reason for a failure, which includes the end of the log if a node did not start. */
  static String error(String standardError, String exitStatus) {
    Matcher json = JSON_ERROR.matcher(standardError);
    if (json.find()) {
      return ESCAPE.matcher(json.group(1)).replaceAll(escape -> Matcher.quoteReplacement(unescape(escape.group(1))));
    }
    return "the launcher exited with status " + exitStatus + standardError.lines()
        .filter(line -> !line.startsWith("NOTE: Picked up ")).map(line -> "\n" + line).collect(Collectors.joining());
  }

  private static String unescape(String escape) {
    return switch (escape.charAt(0)) {
      case 'n' -> "\n";
      case 't' -> "\t";
      case 'r', 'b', 'f' -> " ";
      case 'u' -> Character.toString(Integer.parseInt(escape.substring(1), 16));
      default -> escape;
    };
  }
}
