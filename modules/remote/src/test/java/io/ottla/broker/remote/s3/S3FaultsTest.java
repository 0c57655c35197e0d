package io.ottla.broker.remote.s3;

import static com.github.tomakehurst.wiremock.client.WireMock.any;
import static com.github.tomakehurst.wiremock.client.WireMock.anyUrl;
import static com.github.tomakehurst.wiremock.client.WireMock.ok;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.put;
import static com.github.tomakehurst.wiremock.client.WireMock.status;
import static com.github.tomakehurst.wiremock.client.WireMock.urlMatching;
import static com.github.tomakehurst.wiremock.core.WireMockConfiguration.options;
import static io.ottla.broker.remote.bucket.BucketContract.failure;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.client.ResponseDefinitionBuilder;
import com.github.tomakehurst.wiremock.http.Fault;
import com.github.tomakehurst.wiremock.junit5.WireMockExtension;
import com.github.tomakehurst.wiremock.stubbing.Scenario;
import com.github.tomakehurst.wiremock.stubbing.ServeEvent;
import com.github.tomakehurst.wiremock.verification.LoggedRequest;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.Content;
import io.ottla.common.config.NodeSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;

/** The S3 adapter against servers that fail, hang or are not S3 at all. */
@Tag("recovery")
@Timeout(60)
class S3FaultsTest {
  private static final Timeouts SHORT = new Timeouts(Duration.ofMillis(300), 64 << 20);
  private static final Content CONTENT = Content.of("0123456789".getBytes(US_ASCII));

  @RegisterExtension
  static final WireMockExtension SERVER = WireMockExtension.newInstance()
      .options(options().dynamicPort().bindAddress("127.0.0.1").gzipDisabled(true)).build();

  private final List<AutoCloseable> resources = new CopyOnWriteArrayList<>();
  private Path keys = Path.of(".");

  @BeforeEach
  void writeKeys(@TempDir Path directory) throws IOException {
    keys = Files.writeString(directory.resolve("keys"), "[default]\naws_access_key_id=a\naws_secret_access_key=b");
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  private S3Bucket open() {
    return open(SERVER.getPort(), Timeouts.DEFAULT);
  }

  private S3Bucket open(int port, Timeouts timeouts) {
    S3Bucket bucket = new S3Bucket(NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1", "remote.storage.url", "s3://logs/p",
        "remote.storage.s3.endpoint", "http://127.0.0.1:" + port, "remote.storage.s3.region", "us-east-1",
        "remote.storage.s3.credentials.file", keys.toString())).remoteStorage(), new DefaultSslBundleRegistry(),
        timeouts);
    resources.add(bucket);
    return bucket;
  }

  private static ResponseDefinitionBuilder error(int status, String code) {
    return status(status).withBody("<Error><Code>" + code + "</Code><Message>hidden</Message></Error>");
  }

  private static ResponseDefinitionBuilder stored() {
    return ok().withHeader("ETag", "\"1\"");
  }

  private static List<LoggedRequest> requests() {
    return SERVER.getAllServeEvents().reversed().stream().map(ServeEvent::getRequest).toList();
  }

  private interface Behavior {
    void serve(Socket socket) throws IOException, InterruptedException;
  }

  /** Starts a server that leaves its connections open, and returns its port. */
  private int serve(Behavior behavior) throws IOException {
    ServerSocket listener = new ServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1"));
    resources.add(listener);
    Thread.ofVirtual().start(() -> {
      while (!listener.isClosed()) {
        try {
          Socket socket = listener.accept();
          resources.add(socket);
          behavior.serve(socket);
        } catch (IOException | InterruptedException e) {
          // The client has given up, or the test has ended.
        }
      }
    });
    return listener.getLocalPort();
  }

  /** Reads a GET, and sends the first 3 of 100,000 bytes. */
  private static OutputStream startBody(Socket socket) throws IOException {
    assertThat(socket.getInputStream().read(new byte[8_192])).isPositive();
    socket.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 100000\r\n\r\nabc".getBytes(US_ASCII));
    return socket.getOutputStream();
  }

  @Test
  void slowDownAndBrokenConnectionsAreRetriedWithTheSameBody() {
    SERVER.stubFor(put(anyUrl()).inScenario("s").whenScenarioStateIs(Scenario.STARTED).willSetStateTo("reset")
        .willReturn(error(503, "SlowDown")));
    SERVER.stubFor(put(anyUrl()).inScenario("s").whenScenarioStateIs("reset").willSetStateTo("up")
        .willReturn(ok().withFault(Fault.CONNECTION_RESET_BY_PEER)));
    SERVER.stubFor(put(anyUrl()).inScenario("s").whenScenarioStateIs("up").willReturn(stored()));

    open().put("a/b", CONTENT);

    assertThat(requests()).hasSize(3).allSatisfy(request -> {
      assertThat(request.getUrl()).isEqualTo("/logs/p/a/b");
      assertThat(request.getBodyAsString()).isEqualTo("0123456789");
      assertThat(request.getHeader("Content-MD5")).isEqualTo("eB5eJF1ptWaXm4bijSPyxw==");
      assertThat(request.getAllHeaderKeys()).noneMatch(name -> name.matches("(?i)x-amz-(trailer|checksum.*)"));
    });
  }

  @ParameterizedTest
  @CsvSource({"404,NoSuchKey,MISSING,not in the bucket", "404,NoSuchBucket,NO_BUCKET,does not exist",
      "404,<>,UNAVAILABLE,HTTP 404", "301,PermanentRedirect,NO_BUCKET,region", "403,AccessDenied,DENIED,permissions",
      "403,InvalidAccessKeyId,DENIED,credentials", "400,ExpiredToken,DENIED,credentials",
      "500,InternalError,UNAVAILABLE,InternalError"})
  void anErrorNamesItsCauseWithoutQuotingTheServer(int status, String code, Reason reason, String text) {
    SERVER.stubFor(any(anyUrl()).willReturn(error(status, code)));

    assertThat(failure(reason, () -> open().read("a", 10))).contains(text).doesNotContain("hidden");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "<html><body>Welcome</body></html>"})
  void successFromAServerThatIsNotS3IsAFailure(String page) {
    SERVER.stubFor(any(anyUrl()).willReturn(ok(page).withHeader("Content-Length", String.valueOf(page.length()))));
    S3Bucket bucket = open();

    failure(Reason.UNAVAILABLE, () -> bucket.put("a", CONTENT));
    failure(Reason.UNAVAILABLE, () -> bucket.list("", false, null));
    failure(Reason.UNAVAILABLE, () -> bucket.read("a", 5, 2));
  }

  @Test
  void anErrorInTheBodyOfACompletionFailsTheUpload() {
    SERVER.stubFor(post(urlMatching(".*uploads"))
        .willReturn(ok("<InitiateMultipartUploadResult><UploadId>7</UploadId></InitiateMultipartUploadResult>")));
    SERVER.stubFor(put(anyUrl()).willReturn(stored()));
    SERVER.stubFor(post(urlMatching(".*uploadId=7")).willReturn(error(200, "InternalError")));

    failure(Reason.UNAVAILABLE, () -> open().put("a", Content.of(new byte[Upload.PART_BYTES + 1])));
    assertThat(requests()).extracting(LoggedRequest::getUrl).contains("/logs/p/a?partNumber=2&uploadId=7");
  }

  /** Aiven #820: an upload hung, and the disk filled. */
  @Test
  void everyRequestToAServerThatNeitherReadsNorRespondsTimesOut() throws IOException {
    S3Bucket bucket = open(serve(socket -> socket.setReceiveBufferSize(1_024)), SHORT);
    List<Runnable> requests = List.of(() -> bucket.put("a", Content.of(new byte[Upload.PART_BYTES])),
        () -> bucket.read("a", 10), () -> bucket.list("", false, null), () -> bucket.delete("a"));

    for (Runnable request : requests) {
      failure(Reason.UNAVAILABLE, request::run);
      assertThat(Thread.interrupted()).as("the caller was interrupted").isFalse();
    }
    assertThat(Thread.getAllStackTraces().values().stream().flatMap(Arrays::stream))
        .noneMatch(frame -> frame.getClassName().startsWith(AbortableUploads.class.getName()));
  }

  @Test
  void aBodyThatStallsTricklesOrIsTruncatedFails() throws IOException {
    List<Behavior> behaviors = new ArrayList<>();
    behaviors.add(S3FaultsTest::startBody);
    behaviors.add(socket -> startBody(socket).close());
    behaviors.add(socket -> {
      for (OutputStream body = startBody(socket);; Thread.sleep(20)) {
        body.write(0);
      }
    });
    for (Behavior behavior : behaviors) {
      S3Bucket bucket = open(serve(behavior), new Timeouts(Duration.ofSeconds(2), SHORT.minBytesPerSecond()));

      assertThat(failure(Reason.UNAVAILABLE, () -> bucket.read("a", 100_000))).startsWith("The download of a failed");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "hidden", "aws_access_key_id=a\naws_secret_access_key=hidden", "[default]\nhidden",
      "[other]\naws_access_key_id=a\naws_secret_access_key=hidden",
      "[default]\naws_access_key_id=a\naws_secret_access_key=b\naws_session_token=hidden\n  continued"})
  void anInvalidCredentialsFileIsNamedAndNotQuoted(String content) throws IOException {
    Files.writeString(keys, content);

    assertThat(failure(Reason.DENIED, () -> open().delete("a"))).contains("remote.storage.s3.credentials.file")
        .doesNotContain("hidden");
    assertThat(requests()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"../a", "a/../../b", "a/..", "/a", "a\\..\\b"})
  void aKeyCannotLeaveThePrefix(String key) {
    failure(Reason.CORRUPT, () -> open().delete(key));
    assertThat(requests()).isEmpty();
  }
}
