package io.ottla.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A schema registry with the rules that an import depends on: modes, references and soft deletion. It stores a text
 * without its spaces, and lists two subjects on each page. Only an Ottla broker has the export.
 */
final class FakeRegistry implements AutoCloseable {
  private static final int PAGE = 2;
  /** By subject; the empty name is the global one. */
  final Map<String, String> modes = new TreeMap<>();
  final Map<String, String> levels = new TreeMap<>();
  final Set<String> normalizing = new TreeSet<>();
  final Set<String> hidden = new TreeSet<>();
  volatile boolean isOttla = true;
  volatile boolean exportFails;
  /** The field {@code origin} of each import and lookup that has one. */
  final Set<String> origins = new TreeSet<>();
  volatile int nextId = 1;
  final List<String> writes = new ArrayList<>();
  final Set<String> authorizations = new TreeSet<>();
  /** The number of writes after which every write fails. */
  volatile int writeLimit = Integer.MAX_VALUE;
  private final List<ObjectNode> versions = new ArrayList<>();
  private final HttpServer server;

  FakeRegistry() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 16);
    server.createContext("/", this::handle);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** @param references the subjects to whose first version the schema refers */
  synchronized ObjectNode add(String subject, int version, int id, String text, String... references) {
    ObjectNode json = Json.object().put("subject", subject).put("version", version).put("id", id).put("schema", text)
        .put("guid", "00000000-0000-0000-0000-%012d".formatted(id));
    for (String name : references) {
      json.withArrayProperty("references").addObject().put("name", name).put("subject", name).put("version", 1);
    }
    versions.add(json);
    nextId = Math.max(nextId, id + 1);
    return json;
  }

  synchronized List<String> contents() {
    return versions.stream().map(one -> one.path("subject").asString() + " v" + one.path("version") + " id"
        + one.path("id") + (isDeleted(one) ? " deleted" : "")).sorted().toList();
  }

  synchronized List<String> texts() {
    return versions.stream().map(FakeRegistry::text).sorted().toList();
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    authorizations.add(Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst("Authorization"), "none"));
    List<String> path = Arrays.stream(exchange.getRequestURI().getRawPath().substring(1).split("/"))
        .map(part -> URLDecoder.decode(part, StandardCharsets.UTF_8)).toList();
    String method = exchange.getRequestMethod();
    String subject = path.size() > 1 ? path.get(1) : "";
    String query = "" + exchange.getRequestURI().getQuery();
    JsonNode body = Json.parse(exchange.getRequestBody().readAllBytes());
    if (method.equals("POST") && normalizing.contains(subject) && !query.contains("normalize=false")) {
      ((ObjectNode) body).put("schema", "normalized" + text(body));
    }
    if (body.has("origin")) {
      origins.add(((ObjectNode) body).remove("origin").asString());
    }
    Object result;
    if (method.equals("GET")) {
      result = read(path, subject, query);
    } else if (method.equals("POST") && path.size() == 2) {
      result = of(subject, true).filter(one -> text(one).equals(text(body))).<Object>map(one -> one).findFirst()
          .orElse(40_403);
    } else if (writes.size() >= writeLimit) {
      result = 50_001;
    } else {
      writes.add(method + " " + String.join("/", path) + (body.has("id") ? " " + body.path("id") : ""));
      result = write(method, path, subject, query, body);
    }
    // Without this, the delayed acknowledgement of the headers would stall each response on a reused connection.
    exchange.getResponseHeaders().add("Connection", "close");
    if (result instanceof Integer code) {
      FakeBroker.answer(exchange, code / 100, Map.of("error_code", code, "message", "rejected"));
    } else {
      FakeBroker.answer(exchange, 200, result);
    }
  }

  private Object read(List<String> path, String subject, String query) {
    List<ObjectNode> found = of(subject, query.contains("deleted=true")).toList();
    return switch (path.getFirst()) {
      case "ottla" -> Map.of("metadata_level", 5);
      case "v3" -> Map.of("data", List.of(Map.of("cluster_id", "c1")));
      case "config" -> normalizing.contains(subject)
          ? Map.of("compatibilityLevel", levels.getOrDefault(subject, levels.get("")), "normalize", true)
          : levels.containsKey(subject) ? Map.of("compatibilityLevel", levels.get(subject)) : 40_408;
      case "schemas" -> switch (path.get(1)) {
        case "export" -> exportFails ? 50_400 : isOttla ? export() : 40_400;
        case "ids" -> Map.of("maxId", nextId - 1);
        default -> List.of("AVRO");
      };
      default -> switch (path.size()) {
        case 1 -> versions.stream().map(one -> one.path("subject").asString()).distinct().sorted()
            .skip(query.contains("offset=") ? Long.parseLong(query.replaceAll("\\D", "")) : 0).limit(PAGE).toList();
        case 3 -> found.isEmpty() ? 40_401 : found.stream().map(one -> one.path("version")).toList();
        default -> found.stream().filter(one -> one.path("version").asString().equals(path.get(3)))
            .<Object>map(one -> one.deepCopy().without("deleted")).findFirst().orElse(40_402);
      };
    };
  }

  private ObjectNode export() {
    ObjectNode export = withSettings(Json.object().put("nextId", nextId), "");
    Set<String> subjects = new TreeSet<>(normalizing);
    Stream.of(levels, modes).forEach(settings -> subjects.addAll(settings.keySet()));
    versions.forEach(one -> subjects.add(one.path("subject").asString()));
    subjects.remove("");
    Map<Integer, ObjectNode> schemas = new TreeMap<>();
    for (String subject : subjects) {
      if (hidden.contains(subject)) {
        of(subject, true).forEach(one -> export.withArrayProperty("hiddenIds").add(one.path("id")));
      } else {
        withSettings(export.withArrayProperty("subjects").addObject().put("subject", subject), subject)
            .putArray("versions")
            .addAll(of(subject, true).map(one -> one.deepCopy().retain("version", "id", "deleted")).toList());
        of(subject, true).forEach(one -> schemas.put(one.path("id").asInt(),
            one.deepCopy().remove(List.of("subject", "version", "deleted"))));
      }
    }
    export.putArray("schemas").addAll(schemas.values());
    return export;
  }

  private ObjectNode withSettings(ObjectNode json, String subject) {
    if (levels.containsKey(subject))
      json.withObjectProperty("config").put("compatibility", levels.get(subject));
    if (normalizing.contains(subject))
      json.withObjectProperty("config").put("normalize", true);
    return modes.containsKey(subject) ? json.put("mode", modes.get(subject)) : json;
  }

  private Object write(String method, List<String> path, String subject, String query, JsonNode body) {
    String mode = modes.getOrDefault(subject, modes.getOrDefault("", "READWRITE"));
    if (path.getFirst().equals("mode")) {
      modes.put(subject, body.path("mode").asString());
    } else if (mode.equals("READONLY") || (method.equals("POST") && !query.contains("force=true"))) {
      return 42_205;
    } else if (path.getFirst().equals("schemas")) {
      nextId = body.path("nextId").asInt();
    } else if (path.getFirst().equals("config")) {
      if (body.has("compatibility"))
        levels.put(subject, body.path("compatibility").asString());
      if (body.has("normalize"))
        normalizing.add(subject);
    } else if (method.equals("DELETE")) {
      if (path.get(3).equals("1") && versions.stream().anyMatch(one -> !isDeleted(one) && references(one, subject)))
        return 42_206;
      if (subject.endsWith("-key") && !query.contains("force=true"))
        return 42_206;
      of(subject, true).filter(one -> one.path("version").asString().equals(path.get(3)))
          .forEach(one -> one.put("deleted", true));
    } else if (body.has("ruleSet")) {
      return 42_210;
    } else if (body.path("references").valueStream()
        .anyMatch(one -> of(one.path("subject").asString(), true).noneMatch(it -> it.path("version").asInt() == 1))) {
      return 42_201;
    } else {
      versions.add(((ObjectNode) body).put("subject", subject).put("schema", text(body)));
    }
    return Map.of();
  }

  private Stream<ObjectNode> of(String subject, boolean withDeleted) {
    return versions.stream()
        .filter(one -> one.path("subject").asString().equals(subject) && (withDeleted || !isDeleted(one)));
  }

  private static boolean references(JsonNode version, String subject) {
    return version.path("references").findValuesAsString("subject").contains(subject);
  }

  private static boolean isDeleted(JsonNode version) {
    return version.path("deleted").asBoolean();
  }

  private static String text(JsonNode version) {
    return version.path("schema").asString().replace(" ", "");
  }
}
