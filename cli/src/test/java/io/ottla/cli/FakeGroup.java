package io.ottla.cli;

import com.sun.net.httpserver.HttpExchange;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Consumer group {@code g} as the command sees it: one member at a time, which has all partitions of topic {@code t}.
 */
final class FakeGroup {
  private static final int PAGE = 300;
  private final FakeBroker broker;
  private final Map<Integer, Long> committed = new TreeMap<>();
  private final Map<Integer, Long> positions = new HashMap<>();
  private final List<String> created = new ArrayList<>();
  private @Nullable String member;
  private int answersToLose;
  private int polls;
  private volatile int markers;
  private Map<Integer, Long> beforeLastPoll = Map.of();
  private boolean continuesWithOldest;

  FakeGroup(FakeBroker broker) {
    this.broker = broker;
  }

  /** Where to read on in each partition. */
  synchronized Map<Integer, Long> committed() {
    return new TreeMap<>(committed);
  }

  /** The consumers that there have been. */
  synchronized List<String> created() {
    return List.copyOf(created);
  }

  synchronized boolean hasMember() {
    return member != null;
  }

  /** The consumer was silent for too long. */
  synchronized void expire() {
    member = null;
  }

  /** The next polls count as answered, but their answers are lost. */
  synchronized void loseAnswers(int count) {
    answersToLose = count;
  }

  /** Ends each partition with this many offsets that have no records. */
  void endWithMarkers(int count) {
    markers = count;
  }

  int markers() {
    return markers;
  }

  synchronized int polls() {
    return polls;
  }

  void handle(HttpExchange exchange) throws IOException {
    JsonNode body = Json.parse(exchange.getRequestBody().readAllBytes());
    String path = exchange.getRequestURI().getPath().replaceFirst("/consumers/g", "");
    String call = exchange.getRequestMethod() + " " + path.replaceFirst("/instances/[^/]*", "...");
    ObjectNode answer = Json.object();
    int status = decide(call, path.replaceFirst("/instances/([^/]*).*", "$1"), body, answer, exchange);
    if (status < 0) {
      exchange.close();
    } else {
      FakeBroker.answer(exchange, status, call.endsWith("/records") && status == 200 ? answer.path("records") : answer);
    }
  }

  private synchronized int decide(String call, String instance, JsonNode body, ObjectNode answer,
      HttpExchange exchange) {
    if (call.contains("...") && !instance.equals(member)) {
      answer.put("error_code", 40_403).put("message", "Consumer instance not found.");
      return 404;
    }
    switch (call) {
      case "POST " -> {
        member = body.path("name").asString();
        created.add(member);
        positions.clear();
        beforeLastPoll = Map.of();
        continuesWithOldest = body.path("trimmed.offset.reset").asString(body.path("auto.offset.reset").asString())
            .equals("earliest");
      }
      case "DELETE ..." -> member = null;
      case "GET .../records" -> {
        if (!exchange.getRequestURI().getQuery().endsWith("last_poll_id=" + polls)) {
          positions.clear();
          positions.putAll(beforeLastPoll);
        }
        beforeLastPoll = Map.copyOf(positions);
        polls++;
        exchange.getResponseHeaders().set("Poll-Id", Integer.toString(polls));
        records(answer.putArray("records"), exchange);
        return answersToLose-- > 0 ? -1 : 200;
      }
      case "POST .../offsets" -> body.path("offsets")
          .forEach(one -> committed.put(one.path("partition").asInt(), one.path("next_offset").asLong()));
      case "GET /offsets" -> {
        ArrayNode offsets = answer.putArray("offsets");
        committed.forEach(
            (partition, next) -> offsets.addObject().put("topic", "t").put("partition", partition).put("offset", next));
      }
      case "GET .../assignments" -> {
        ArrayNode partitions = answer.putArray("partitions");
        for (int i = 0; i < broker.partitions(); i++) {
          partitions.addObject().put("topic", "t").put("partition", i);
        }
      }
      default -> {
        // a subscription, to the only topic there is
      }
    }
    return 200;
  }

  private void records(ArrayNode answer, HttpExchange exchange) {
    for (int i = 0; i < broker.partitions(); i++) {
      List<JsonNode> log = broker.partition(i);
      long from = positions.getOrDefault(i, committed.getOrDefault(i, 0L));
      long start = Math.min(broker.logStart(), log.size());
      if (from < start) {
        long reset = continuesWithOldest ? start : log.size();
        exchange.getResponseHeaders().add("Offset-Reset", "t-" + i + ";from=" + from + ";to=" + reset);
        from = reset;
      }
      long to = Math.min(log.size(), from + PAGE);
      log.subList((int) Math.min(from, to), (int) to).forEach(answer::add);
      if (to == log.size() && markers > 0) {
        if (from <= to) {
          exchange.getResponseHeaders().add("Offset-Skip", "t-" + i + ";from=" + to + ";to=" + (to + markers));
        }
        to += markers;
      }
      positions.put(i, to);
    }
  }
}
