package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.Dialect;
import io.ottla.formats.json.JsonDefaults;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import tools.jackson.databind.ObjectMapper;

/**
 * The table {@code conformance.txt}, which says itself how it is to be read: calls and what they must get, for whatever
 * cluster is asked.
 */
public final class Conformance {
  private static final ObjectMapper MAPPER = JsonDefaults.mapper().build();
  private static final String FILE = "conformance.txt";
  private static final String V2 = "application/vnd.kafka.v2+json";
  private static final String CONSUMER = "/consumers/{g}/instances/c";
  private static final Pattern BASE = Pattern.compile("\"base_uri\":\"([^\"]+)");
  private static final int MIB = 1 << 20;

  private Conformance() {
  }

  /** Who is asked. */
  public interface Server {
    /** Where the next call goes, which may be another broker each time. */
    String url();

    /** Makes an empty topic with two partitions. */
    String newTopic() throws Exception;

    /** A name that no group has had. */
    String newGroup();

    /** Sends a request. */
    HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException;

    /** Whether topics come to be when they are created, and records are really stored. */
    boolean isCluster();
  }

  /** Calls that follow each other. */
  public record Scenario(String name, List<Call> calls) {
    /** Makes all calls, as clients of that dialect. */
    public void run(Server server, Dialect dialect) throws Exception {
      Map<String, String> values = new LinkedHashMap<>();
      values.put("{t}", server.newTopic());
      values.put("{g}", server.newGroup());
      for (Call call : calls) {
        if (server.isCluster() || !call.needsCluster()) {
          call.run(server, dialect, values);
        }
      }
    }

    @Override
    public String toString() {
      return name;
    }
  }

  /**
   * One line of the table.
   *
   * @param answers status and {@code error_code} by dialect
   */
  public record Call(int line, boolean needsCluster, String method, String path, List<String> headers, String body,
      Map<Dialect, String> answers, List<String> parts) {
    static Call of(int line, String text) {
      String[] columns = text.split("(?<= )\\|(?= |$)", -1);
      String[] call = columns[0].strip().replaceFirst("^\\* ", "").split(" ", 3);
      List<String> headers = call.length < 3 ? List.of() : List.of(call[2].strip().split(" & "));
      List<String> parts = columns.length < 4 ? List.of() : List.of(columns[3].strip().split("  "));
      return new Call(line, text.startsWith("* "), call[0], call[1], headers, columns[1].strip(),
          answers(columns[2].strip()), parts);
    }

    private static Map<Dialect, String> answers(String text) {
      Map<Dialect, String> answers = new EnumMap<>(Dialect.class);
      List<Dialect> told = List.of(Dialect.values());
      for (String word : text.split(" ")) {
        if (word.matches("\\d+")) {
          told.forEach(dialect -> answers.merge(dialect, word, (status, code) -> status + " " + code));
        } else {
          told = List.of(Dialect.valueOf(word.toUpperCase(Locale.ROOT)));
          told.forEach(answers::remove);
        }
      }
      return answers;
    }

    void run(Server server, Dialect dialect, Map<String, String> values) throws Exception {
      long beganNanos = System.nanoTime();
      HttpResponse<String> answer = server.send(request(server.url(), values));
      String asked = FILE + ":" + line + " " + dialect + " " + answer.request().method() + " " + answer.request().uri()
          + " answered after " + (System.nanoTime() - beganNanos) / 1_000_000 + " ms " + answer.body();
      String[] expected = Objects.requireNonNull(answers.get(dialect)).split(" ");
      assertThat(answer.statusCode()).as(asked).isEqualTo(Integer.parseInt(expected[0]));
      if (answer.statusCode() >= 400) {
        int code = MAPPER.readTree(answer.body()).path("error_code").asInt();
        assertThat(code).as(asked).isEqualTo(Integer.parseInt(expected[dialect == Dialect.STRIMZI
            ? 0
            : expected.length - 1]));
      }
      assertThat(answer.body().isEmpty()).as(asked).isEqualTo(answer.statusCode() == 204);
      assertThat(answer.headers().firstValue("Content-Type").isPresent()).as(asked)
          .isEqualTo(!answer.body().isEmpty());
      assertThat(answer.headers().allValues("Warning")).as(asked)
          .noneMatch(text -> text.matches(".*The (query parameter|header|request body) .*has no effect.*"));
      Matcher base = BASE.matcher(answer.body());
      if (base.find()) {
        values.put("{base}", base.group(1));
      }
      parts.forEach(part -> check(filled(part, values), dialect, answer.body(), asked));
    }

    private static void check(String part, Dialect dialect, String body, String asked) {
      for (Dialect other : Dialect.values()) {
        String prefix = other.name().toLowerCase(Locale.ROOT) + ":";
        if (part.startsWith(prefix)) {
          if (other == dialect) {
            check(part.substring(prefix.length()), dialect, body, asked);
          }
          return;
        }
      }
      if (part.startsWith("=")) {
        assertThat(body).as(asked).isEqualTo(part.substring(1));
      } else if (part.startsWith("!")) {
        assertThat(body).as(asked).doesNotContain(part.substring(1));
      } else {
        assertThat(body).as(asked).contains(part);
      }
    }

    private HttpRequest request(String url, Map<String, String> values) throws IOException {
      String place = filled(path, values);
      HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(place.startsWith("/") ? url + place : place));
      byte[] bytes = filled(body, values).getBytes(StandardCharsets.UTF_8);
      if (bytes.length > 0) {
        request.setHeader("Content-Type", V2);
      }
      for (String header : headers) {
        String[] pair = filled(header, values).split(": ", 2);
        request.setHeader(pair[0], pair[1]);
        bytes = pair[0].equals("Content-Encoding") ? gzip(bytes) : bytes;
      }
      return request.method(method, bytes.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(bytes))
          .build();
    }

    private static byte[] gzip(byte[] bytes) throws IOException {
      ByteArrayOutputStream compressed = new ByteArrayOutputStream();
      try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
        out.write(bytes);
      }
      return compressed.toByteArray();
    }

    private static String filled(String text, Map<String, String> values) {
      String filled = text.replace("{c}", CONSUMER).replace("{v2}", V2);
      for (EmbeddedFormat format : EmbeddedFormat.values()) {
        filled = filled.replace("{" + format.shortName() + "}", format.mediaType());
      }
      for (Map.Entry<String, String> value : values.entrySet()) {
        filled = filled.replace(value.getKey(), value.getValue());
      }
      return filled.contains("MB}")
          ? filled.replace("{2MB}", "x".repeat(2 * MIB)).replace("{40MB}", "x".repeat(40 * MIB))
          : filled;
    }
  }

  /** All scenarios in the order of the table. */
  public static List<Scenario> scenarios() {
    List<Scenario> scenarios = new ArrayList<>();
    List<Call> begin = new ArrayList<>();
    String section = "";
    List<String> lines = lines();
    for (int i = lines.indexOf("## Metadata"); i < lines.size(); i++) {
      String line = lines.get(i);
      if (line.startsWith("## ")) {
        section = line.substring(3);
        begin.clear();
      } else if (line.startsWith("# ")) {
        scenarios.add(new Scenario(section + ": " + line.substring(2), new ArrayList<>(begin)));
      } else if (!line.isBlank()) {
        boolean ofAll = scenarios.isEmpty() || !scenarios.getLast().name().startsWith(section + ": ");
        (ofAll ? begin : scenarios.getLast().calls()).add(Call.of(i + 1, line));
      }
    }
    return scenarios;
  }

  private static List<String> lines() {
    try (InputStream in = Objects.requireNonNull(Conformance.class.getResourceAsStream(FILE))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().collect(Collectors.toList());
    } catch (IOException e) {
      throw new IllegalStateException(FILE + " cannot be read", e);
    }
  }
}
