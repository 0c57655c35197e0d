package io.ottla.cli.queues;

import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.client.QueueClient;
import io.ottla.cli.command.Durations;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.Table;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Formats the descriptions of queues and subscriptions as text. */
final class QueueReport {
  private static final List<String> COUNTS = List.of("available", "leased", "delayed", "dead");
  private static final List<String> COLUMNS = List.of("available", "leased", "delayed", "dead", "lost");
  private static final String UNKNOWN = "-";

  private QueueReport() {
  }

  /** Returns a table with a row for each description: its name, the given fields, and its counts. */
  static Table list(QueueClient.Kind kind, JsonNode descriptions, List<String> fields) {
    Table table = new Table(Stream.of(List.of(kind.label()), fields, COLUMNS).flatMap(List::stream)
        .map(heading -> heading.toUpperCase(Locale.ROOT)).toArray(String[]::new));
    for (JsonNode one : descriptions) {
      List<String> row = new ArrayList<>(List.of(printable(one.path("name"))));
      fields.forEach(field -> row.add(one.path(field).asString()));
      COLUMNS.forEach(name -> row.add(count(one, name)));
      table.row(row.toArray());
    }
    return table;
  }

  static Table records(JsonNode records) {
    Table table = new Table("PARTITION", "OFFSET", "STATE", "DELIVERIES", "UNTIL", "COPY");
    for (JsonNode record : records) {
      JsonNode until = record.path(record.hasNonNull("due_at") ? "due_at" : "lease_expires_at");
      table.row(record.path("partition").asString(), record.path("offset").asString(), record.path("state").asString(),
          record.path("delivery_count").asString(), until.isNumber() ? Instant.ofEpochMilli(until.asLong()) : UNKNOWN,
          record.path("copy").asBoolean() ? "yes" : "no");
    }
    return table;
  }

  /** Reports the entries of a list that are paused or have stopped reading ahead, on standard error. */
  static void warnAboutDelivery(Console console, QueueClient.Kind kind, JsonNode descriptions) {
    for (JsonNode one : descriptions) {
      String subject = kind.label() + " " + printable(one.path("name")) + " of topic " + one.path("topic").asString();
      if (one.path("paused").asBoolean())
        console.printErr(subject + " is paused");
      one.path("key_backlogs").forEach(backlog -> console.printErr("warning: " + subject + ": " + backlog(backlog)));
    }
  }

  private static String backlog(JsonNode backlog) {
    return "partition " + backlog.path("partition").asString() + " is not read further, because "
        + backlog.path("waiting").asString() + " records wait for the key of offset "
        + backlog.path("offset").asString();
  }

  /** Reports the entries of a list that are blocked or have no owner, on standard error. */
  static void warnAboutOwners(Console console, QueueClient.Kind kind, JsonNode descriptions) {
    descriptions.valueStream().filter(one -> one.hasNonNull("blocked_reason")).forEach(one -> console.printErr(
        "warning: " + kind.label() + " " + printable(one.path("name")) + ": " + printable(one.path("blocked_reason"))));
    String ownerless = descriptions.valueStream().filter(one -> one.path("needs_owner").asBoolean())
        .map(one -> printable(one.path("name"))).collect(Collectors.joining(", "));
    if (!ownerless.isEmpty()) {
      console.printErr("warning: these " + kind.plural() + " have no owner, so no revocation stops their work: "
          + ownerless + "; see `ottla " + kind.plural() + " adopt`");
    }
  }

  /** Returns a text without control characters, which a principal from a token or a certificate may contain. */
  static String printable(JsonNode text) {
    return QueueAddress.printable(text.asString());
  }

  private static String count(JsonNode description, String name) {
    JsonNode count = description.path("counts").path(name);
    if (!count.isNumber())
      return UNKNOWN;
    return (name.equals("available") && !description.path("unavailable_partitions").isEmpty() ? ">=" : "")
        + count.asLong();
  }

  /** Prints the state and the counts, and then each setting under the name of its option. */
  static void describe(Console console, JsonNode description) {
    console.print(printable(description.path("name")) + ": "
        + (description.path("paused").asBoolean() ? "paused, " : "")
        + (description.has("state") ? description.path("state").asString() + ", " : "")
        + COUNTS.stream().map(name -> count(description, name) + " " + name).collect(Collectors.joining(", ")));
    printLosses(console, description);
    printIfAny(console, description, "waiting_for_key", "waiting for an earlier record with the same key");
    printIfAny(console, description, "filtered", "filtered: settled because they did not match the filter");
    printIfAny(console, description, "cancelled", "cancelled");
    description.path("key_backlogs").forEach(backlog -> console.print(backlog(backlog)));
    if (description.hasNonNull("read_error")) {
      console.print("read error: " + printable(description.path("read_error")));
    }
    JsonNode unavailable = description.path("unavailable_partitions");
    if (!unavailable.isEmpty()) {
      console.print("partitions without a leader: "
          + unavailable.valueStream().map(JsonNode::asString).collect(Collectors.joining(",")));
    }
    JsonNode throttled = description.path("throttled_until");
    if (throttled.isNumber())
      console.print("throttled until " + Instant.ofEpochMilli(throttled.asLong()) + ": the receiver is overloaded");
    JsonNode failure = description.path("last_failure");
    if (failure.isObject()) {
      // The text of an error can come from the receiver, whose control characters must not reach a terminal.
      console.print("last failure at " + Instant.ofEpochMilli(failure.path("at").asLong()) + ": "
          + failure.path("error").asString().replaceAll("\\p{Cc}", "?"));
    }
    if (description.hasNonNull("owner")) {
      console.print("owner: " + printable(description.path("owner")));
    } else if (description.path("needs_owner").asBoolean()) {
      console.print("owner: none, so no revocation stops its work; use `adopt` to become the owner");
    }
    if (description.hasNonNull("blocked_reason")) {
      console.print("blocked: " + printable(description.path("blocked_reason")));
    }
    description.path("members").forEach(member -> console.print("share consumer " + printable(member.path("member_id"))
        + ": client " + printable(member.path("client_id")) + " at " + printable(member.path("client_host"))));
    console.print("");
    settings(description).printTo(console);
  }

  private static void printIfAny(Console console, JsonNode description, String name, String meaning) {
    long count = description.path("counts").path(name).asLong();
    if (count > 0) {
      console.print(count + " " + meaning);
    }
  }

  private static void printLosses(Console console, JsonNode description) {
    printIfAny(console, description, "lost", "lost: removed from the topic before they were settled");
    if (!description.path("holds_retention").asBoolean(true)) {
      console.print("retention does not wait for this queue; any `alter` makes it wait");
    }
    long pending = description.path("counts").path("pending_dead_letters").asLong();
    if (pending > 0) {
      JsonNode error = description.path("dead_letter_error");
      console.print(pending + " dead, but not yet in the dead-letter topic"
          + (error.isString() ? ": " + error.asString().replaceAll("\\p{Cc}", "?") : ""));
    }
  }

  private static Table settings(JsonNode description) {
    Table table = new Table("SETTING", "VALUE");
    for (Map.Entry<String, JsonNode> field : description.properties()) {
      JsonNode value = field.getValue();
      switch (field.getKey()) {
        case "topic", "url", "dead_letter_topic", "max_deliveries", "max_in_flight" ->
            table.row(field.getKey().replace('_', '-'), value.asString(UNKNOWN));
        case "start" -> table.row("start", value.isNumber() ? Instant.ofEpochMilli(value.asLong()) : value.asString());
        case "lease_ms" -> table.row("lease", duration(value));
        case "retry_delay_ms" -> table.row("retry-delay", duration(value));
        case "decode" -> table.row("decode", value.asString());
        case "timeout_ms" -> table.row("attempt-timeout", duration(value));
        case "retry_ms" -> table.row("retry-delays", value.isEmpty() ? UNKNOWN
            : value.valueStream().map(QueueReport::duration).collect(Collectors.joining(",")));
        default -> {
          // The other fields are not settings.
        }
      }
    }
    // These rows appear only if the setting is in use, so that the table of any other queue stays the same.
    if (description.path("ordering").asString().equals("key"))
      table.row("ordering", "key");
    if (description.hasNonNull("filter"))
      table.row("filter", printable(description.path("filter")));
    if (description.hasNonNull("rate_limit_per_second"))
      table.row("rate-limit", description.path("rate_limit_per_second").asString());
    if (!description.path("header_names").isEmpty())
      table.row("headers",
          description.path("header_names").valueStream().map(JsonNode::asString).collect(Collectors.joining(",")));
    return table;
  }

  private static String duration(JsonNode millis) {
    return Durations.format(millis.asLong());
  }
}
