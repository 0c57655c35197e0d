package io.ottla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.command.Context;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code ottla tail} against two brokers that respond to consecutive tail requests from one script. */
@Timeout(60)
class TailCommandTest {
  private static final String NDJSON = "application/x-ndjson";
  @TempDir
  private Path home;
  private final Queue<HttpHandler> script = new ConcurrentLinkedQueue<>();
  private final List<Tail> tails = new CopyOnWriteArrayList<>();
  private final List<HttpServer> brokers = List.of(start(), start());

  private record Tail(int port, String target, @Nullable String lastEventId) {}

  TailCommandTest() throws IOException {
  }

  private HttpServer start() throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/topics/t", this::handle);
    server.start();
    return server;
  }

  @AfterEach
  void stop() {
    brokers.forEach(broker -> broker.stop(0));
  }

  private void handle(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    exchange.getResponseHeaders().set("Topic-Id", "T");
    exchange.getResponseHeaders().set("Metadata-Level", "5");
    if (NDJSON.equals(exchange.getRequestHeaders().getFirst("Accept"))) {
      tails.add(new Tail(exchange.getLocalAddress().getPort(), exchange.getRequestURI().toString(),
          exchange.getRequestHeaders().getFirst("Last-Event-ID")));
      script.remove().handle(exchange);
    } else if (path.endsWith("/offsets")) {
      reply(200, "{'beginning_offset':4,'end_offset':" + (path.contains("/0/") ? 50 : 7) + "}").handle(exchange);
    } else {
      reply(200, path.endsWith("/records") ? "[]" : "{'partitions':[{'partition':0},{'partition':1}]}")
          .handle(exchange);
    }
  }

  private static HttpHandler reply(int status, String json) {
    return exchange -> {
      byte[] body = json.replace('\'', '"').getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
      exchange.close();
    };
  }

  /** Sends the text and leaves the response open. */
  private static HttpHandler open(String... parts) {
    return exchange -> {
      exchange.getResponseHeaders().set("Content-Type", NDJSON);
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(String.join("", parts).replace('\'', '"').getBytes(UTF_8));
      exchange.getResponseBody().flush();
    };
  }

  private static HttpHandler ending(String... parts) {
    return exchange -> {
      open(parts).handle(exchange);
      exchange.close();
    };
  }

  private static String position(String id) {
    return "{'event':'position','id':'" + id + "','caught_up':false}\n";
  }

  /** Returns the line of a record whose value is {@code PARTITION/OFFSET}. An empty id is omitted. */
  private static String event(int partition, int offset, String id) {
    return "{'topic':'t','key':null,'value':'"
        + Base64.getEncoder().encodeToString((partition + "/" + offset).getBytes(UTF_8)) + "','partition':" + partition
        + ",'offset':" + offset + ",'timestamp':5" + (id.isEmpty() ? "" : ",'id':'" + id + "'") + "}\n";
  }

  private static String gap(int from, int to) {
    return "{'event':'gap','partition':0,'from':" + from + ",'to':" + to + "}\n";
  }

  private String[] arguments(String... options) {
    List<String> all = new ArrayList<>(List.of("tail", "t"));
    brokers.forEach(broker -> all.addAll(List.of("--server", "127.0.0.1:" + broker.getAddress().getPort())));
    return Stream.concat(all.stream(), Stream.of(options)).toArray(String[]::new);
  }

  private Outcome tail(String... options) {
    return new Cli(home).run(arguments(options));
  }

  @Test
  void recordsArePrintedAsConsumePrintsThemUpToTheLimit() {
    script.add(open(position("0:3@T"), "\n", "{'event':'future'}\n", event(0, 3, "0:4@T"), event(0, 4, "0:5@T")));
    Outcome outcome = tail("-n", "1");
    assertThat(outcome.exitCode()).isZero();
    assertThat(outcome.lines()).containsExactly("{\"topic\":\"t\",\"partition\":0,\"offset\":3,\"timestamp\":5,"
        + "\"key\":null,\"value\":\"0/3\",\"value_encoding\":\"text\"}");
    assertThat(outcome.err()).startsWith("waiting for new records");
    assertThat(tails.getFirst().target())
        .isEqualTo("/topics/t/records?offset=latest&format=binary&control=true&keepalive=5000");
  }

  @Test
  void theFilterIsSentToTheBroker() {
    script.add(open(event(0, 4, "5@T")));
    assertThat(tail("--filter", "key = \"a+b\"", "--values", "-n", "1").lines()).containsExactly("0/4");
    assertThat(tails.getFirst().target()).endsWith("&filter=key%20%3D%20%22a%2Bb%22");
  }

  @Test
  void theTailResumesAtAnotherBrokerAfterTheLastCompleteLine() {
    script.add(ending(position("3@T")));
    script.add(ending(position("3@T"), event(1, 3, "4@T"), event(1, 4, "5@T").substring(0, 30)));
    script.add(open(position("4@T"), event(1, 4, "5@T")));
    Outcome outcome = tail("-p", "1", "--from-beginning", "--values", "-n", "2");
    assertThat(outcome.lines()).containsExactly("1/3", "1/4");
    assertThat(tails).extracting(Tail::lastEventId).containsExactly(null, "3@T", "4@T");
    assertThat(tails.get(1).port()).isNotEqualTo(tails.get(0).port());
    assertThat(tails.getFirst().target()).startsWith("/topics/t/partitions/1/records?offset=earliest&");
  }

  @Test
  void eventsWithoutIdsAreNotRepeatedAfterAReconnect() {
    script.add(ending(position("0:0,0@T"), event(0, 0, ""), gap(1, 5), event(1, 0, ""), event(0, 5, "")));
    script.add(open(position("0:0,0@T"), event(1, 0, ""), event(1, 1, ""), gap(0, 5), event(0, 5, ""),
        gap(6, 8), event(0, 8, "")));
    Outcome outcome = tail("--from-beginning", "--values", "-n", "5");
    assertThat(outcome.lines()).containsExactly("0/0", "1/0", "0/5", "1/1", "0/8");
    assertThat(outcome.err().lines()).containsExactly("partition 0: offsets 1 to 4 have been deleted; continuing at 5",
        "partition 0: offsets 6 to 7 have been deleted; continuing at 8");
  }

  @Test
  void skippedRecordsAreReportedAndHideNoEarlierMatch() {
    script.add(open("{'event':'skipped','partition':0,'offset':4,'count':2,'message':'Malformed.'}\n",
        event(0, 3, "0:4@T")));
    Outcome outcome = tail("--from-beginning", "--values", "-n", "1");
    assertThat(outcome.lines()).containsExactly("0/3");
    assertThat(outcome.err()).contains("partition 0: skipped 2 of the records from offset 4: Malformed.");
  }

  @Test
  void lastCountsInEachPartitionAndStopsAtTheLogStart() {
    script.addAll(List.of(open(event(0, 40, "")), open(event(0, 40, ""))));
    assertThat(tail("--last", "10", "-n", "1").exitCode()).isZero();
    assertThat(tail("--last", "10", "-n", "1", "-p", "0").exitCode()).isZero();
    assertThat(tails).extracting(Tail::lastEventId).containsExactly("0:40,4@T", "40@T");
  }

  @Test
  void transientErrorsAreRetried() {
    script.add(ending(position("0:0@T"), "{'error_code':50302,'message':'busy','outcome':'refused'}\n"));
    script.add(reply(429, "{'error_code':42901,'message':'too many tails'}"));
    script.add(open(event(0, 0, "0:1@T")));
    Outcome outcome = tail("--values", "-n", "1");
    assertThat(outcome.lines()).containsExactly("0/0");
    assertThat(outcome.err()).contains("busy", "reconnecting", "continuing at http://127.0.0.1:");
  }

  @Test
  @Tag("clients")
  void aBrokerThatSendsNoKeepalivesIsReplaced() {
    script.addAll(List.of(open(position("0:0@T")), open(event(0, 0, "0:1@T"))));
    Outcome outcome = tail("--values", "-n", "1", "--timeout", "3");
    assertThat(outcome.lines()).containsExactly("0/0");
    assertThat(outcome.err()).contains("no data or keepalive for 3 s");
  }

  @ParameterizedTest
  @CsvSource({"40403, 3", "404, 3", "40301, 5", "422, 1"})
  void aPermanentFailureEndsTheCommandAfterTheRecordsBeforeIt(int errorCode, int exitCode) {
    script.add(ending(event(0, 0, ""), "{'event':'failure','error_code':" + errorCode + ",'message':'because'}\n"));
    Outcome outcome = tail("--values");
    assertThat(outcome.exitCode()).isEqualTo(exitCode);
    assertThat(outcome.lines()).containsExactly("0/0");
    assertThat(outcome.err()).contains("because");
  }

  @Test
  void aRejectedRequestEndsTheCommand() {
    script.add(reply(403, "{'error_code':40301,'message':'no ACL'}"));
    assertThat(tail().exitCode()).isEqualTo(ExitCode.DENIED);
  }

  @Test
  void aClosedOutputEndsTheCommandQuietly() throws IOException {
    script.add(open(event(0, 0, "")));
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    Console console = new Console(InputStream.nullInputStream(), new PrintStream(closed, false, UTF_8),
        new PrintStream(errors, true, UTF_8), Console.Terminals.NONE, false);
    assertThat(Ottla.run(new Context(console, home, "java", Map.of()), arguments("--from-beginning"))).isZero();
    assertThat(errors.size()).isZero();
  }

  @Test
  void invalidOptionsAreRejectedBeforeATailIsOpened() {
    assertThat(tail("--last", "1", "--from-beginning").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(tail("--last", "-1").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(tail("-p", "2").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(tails).isEmpty();
  }

  @Test
  void theCompletionScriptKnowsTheCommand() {
    assertThat(new Cli(home).run("completion").out()).contains("_picocli_ottla_tail", "--last");
  }
}
