package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console's pages, sign-in and permissions on a broker with TLS, authentication and ACLs. */
@Tag("console")
class ConsoleSessionApiTest {
  private static ClosedServer server;

  @BeforeAll
  static void start() throws Exception {
    server = new ClosedServer(Map.of());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static List<String> signIn(String user) throws Exception {
    HttpResponse<String> response = server.send(user, "POST", "/ottla/v1/login", "application/json", "");
    assertThat(response.statusCode()).isEqualTo(204);
    return response.headers().allValues("Set-Cookie");
  }

  private static HttpRequest.Builder with(List<String> cookies, String path) {
    return server.as("", path).header("Cookie",
        cookies.stream().map(cookie -> cookie.substring(0, cookie.indexOf(';'))).collect(Collectors.joining("; ")));
  }

  @Test
  void thePageAndItsFilesNeedNoCredentials() throws Exception {
    HttpResponse<String> page = server.get("", "/console/topics/a-1/messages");
    assertThat(page.body()).contains("<base href=\"./../../\"");
    assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow()).startsWith("default-src 'none';")
        .doesNotContain("unsafe");
    List<String> files = Pattern.compile("assets/[\\w/@.-]+\\.\\w+").matcher(page.body()).results()
        .map(MatchResult::group).toList();
    assertThat(files).hasSizeGreaterThan(5);
    for (String file : files) {
      assertThat(server.get("", "/console/" + file).headers().firstValue("Cache-Control")).as(file)
          .contains("public, max-age=31536000, immutable");
    }
    assertThat(server.get("", "/console/assets/0/main.js").statusCode()).isEqualTo(404);
    assertThat(server.get("", "/consoles").statusCode()).isEqualTo(401);
    assertThat(server.raw("GET /console/../topics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
        .doesNotContain("orders");
  }

  @Test
  void aSessionHasThePermissionsOfItsUser() throws Exception {
    List<String> cookies = signIn("bob");
    assertThat(cookies.getFirst()).startsWith("__Host-ottla_session=").contains("Secure", "HttpOnly",
        "SameSite=Strict");
    assertThat(server.send(with(cookies, "/ottla/v1/me?topic=b1&group=ga").build()).body()).isEqualTo("""
        {"principal":"User:bob","login":["basic"],"cluster_id":"c1","acls":true,"may":{"create_topic":false,\
        "alter_cluster":false,"describe_cluster":false,"create_queue":false,"read":true,"write":false,\
        "delete":false,"alter":false,"alter_configs":false,"describe_configs":false,"read_group":false,\
        "delete_group":false}}""");
    assertThat(server.send(with(cookies, "/topics").build()).body()).isEqualTo("[\"b1\"]");
  }

  @Test
  void aChangeWithASessionNeedsTheCsrfHeaderAndTheOwnOrigin() throws Exception {
    List<String> cookies = signIn("alice");
    String csrf = cookies.getLast().replaceFirst("^[^=]+=([^;]+);.*", "$1");
    Supplier<HttpRequest.Builder> produce =
        () -> with(cookies, "/topics/a-1").header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{\"records\":[{\"value\":1}]}"));
    for (HttpRequest.Builder forged : List.of(produce.get(), produce.get().header("X-Ottla-Csrf", "guess"),
        produce.get().header("X-Ottla-Csrf", csrf).header("Sec-Fetch-Site", "same-site"),
        produce.get().header("X-Ottla-Csrf", csrf).header("Origin", "https://other.example"),
        with(cookies, "/consumers/ga/records?topic=a-1"), with(cookies, "/consumers/ga/instances/c/%72ecords"))) {
      assertThat(server.send(forged.build()).statusCode()).isEqualTo(403);
    }
    assertThat(server.send(produce.get().header("X-Ottla-Csrf", csrf).header("Sec-Fetch-Site", "same-origin").build())
        .statusCode()).isEqualTo(200);

    Function<String, HttpRequest> login = method -> with(cookies, "/ottla/v1/login").header("X-Ottla-Csrf", csrf)
        .method(method, HttpRequest.BodyPublishers.noBody()).build();
    assertThat(server.send(login.apply("POST")).statusCode()).as("a session cannot extend itself").isEqualTo(401);
    assertThat(server.send(login.apply("DELETE")).headers().allValues("Set-Cookie")).hasSize(2)
        .allMatch(cookie -> cookie.contains("Max-Age=0"));
  }

  private static HttpResponse<String> signOut(List<String> cookies) throws Exception {
    HttpResponse<String> response = server.send(with(cookies, "/ottla/v1/login")
        .header("X-Ottla-Csrf", cookies.getLast().replaceFirst("^[^=]+=([^;]+);.*", "$1")).DELETE().build());
    assertThat(response.headers().allValues("Set-Cookie")).hasSize(2).allMatch(cookie -> cookie.contains("Max-Age=0"));
    return response;
  }

  @Test
  void aSignOutEndsCopiesOfTheCookieOrReportsThatItCouldNot() throws Exception {
    server.reset();
    server.cluster.failure = ErrorCode.CONTROLLER_NOT_AVAILABLE.exception("No controller responds.");
    List<String> cookies = signIn("bob");
    HttpResponse<String> withoutQuorum = signOut(cookies);
    assertThat(withoutQuorum.statusCode()).isEqualTo(503);
    assertThat(withoutQuorum.body()).contains("copies of it may stay valid");

    server.cluster.failure = null;
    assertThat(signOut(cookies).statusCode()).isEqualTo(204);
    assertThat(server.send(with(cookies, "/topics").build()).statusCode()).isEqualTo(401);
    assertThat(server.send(with(signIn("bob"), "/topics").build()).statusCode()).isEqualTo(200);

    // At most two windows of the limit overlap with this loop.
    HttpResponse<String> inLoop = signOut(signIn("alice"));
    for (int round = 0; round < 20 && inLoop.statusCode() == 204; round++) {
      inLoop = signOut(signIn("alice"));
    }
    assertThat(inLoop.statusCode()).isEqualTo(429);
    assertThat(inLoop.body()).contains("copies of it may stay valid", "at most 10 sign-outs");
  }

  @Test
  void theConsoleGetsNoChallengeThatOpensTheBrowsersDialog() throws Exception {
    HttpResponse<String> ended = server.send(
        with(List.of("__Host-ottla_session=a.b;"), "/ottla/v1/me").header("X-Ottla-Csrf", "none").build());
    assertThat(ended.statusCode()).isEqualTo(401);
    assertThat(ended.headers().allValues("WWW-Authenticate")).noneMatch(one -> one.startsWith("Basic"));
    assertThat(server.get("", "/ottla/v1/me").headers().allValues("WWW-Authenticate"))
        .anyMatch(one -> one.startsWith("Basic"));
  }

  @Test
  void aDisabledConsoleHasNoPagesAndNoSessions() throws Exception {
    List<String> cookies = signIn("bob");
    try (ClosedServer disabled = new ClosedServer(Map.of("console.enabled", "false"))) {
      assertThat(disabled.get("", "/console").statusCode()).isEqualTo(404);
      assertThat(disabled.send("bob", "POST", "/ottla/v1/login", "application/json", "").statusCode()).isEqualTo(404);
      assertThat(disabled.send(with(cookies, "/topics").uri(disabled.uri("/topics")).build()).statusCode())
          .isEqualTo(401);
    }
  }
}
