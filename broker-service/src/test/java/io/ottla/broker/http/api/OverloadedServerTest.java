package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.admission.ConcurrencyLimiter;
import io.ottla.common.config.Dialect;
import io.ottla.common.config.Listener;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.tomcat.TomcatListener;
import jakarta.servlet.GenericServlet;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServer;

/** A refused client at a real Tomcat. The test runs the requests that the queue lets in, and its timer. */
@Timeout(60)
@Tag("tomcat")
final class OverloadedServerTest {
  private static final Pattern LENGTH = Pattern.compile("Content-Length: (\\d+)");

  private final BlockingQueue<Runnable> begun = new LinkedBlockingQueue<>();
  private final BlockingQueue<Runnable> timers = new LinkedBlockingQueue<>();
  private final Semaphore arrived = new Semaphore(0);
  private final AtomicLong nowMs = new AtomicLong();
  private final ConcurrencyLimiter queue =
      new ConcurrencyLimiter(1, MemoryBudget.unlimited(), nowMs::get, begun::add, timers::add);
  private final TomcatServletWebServerFactory factory = new TomcatServletWebServerFactory(0);
  private final WebServer server = create();

  private static final class Api extends GenericServlet {
    private static final long serialVersionUID = 1L;

    @Override
    public void service(ServletRequest request, ServletResponse response) throws IOException, ServletException {
      new ApiFilter(new AdmissionFilter(1_000_000, MemoryBudget.unlimited()), (_, _) -> false,
          () -> (_, _, chain) -> chain.proceed(),
          () -> (in, _) -> in.getInputStream().readAllBytes().length > 0,
          _ -> new ClientListener(Dialect.CONFLUENT, null), _ -> {}).doFilter(request, response, (_, _) -> {});
    }
  }

  private WebServer create() {
    factory.setAddress(InetAddress.getLoopbackAddress());
    TomcatListener.addAll(factory, List.of(new Listener(Listener.CLIENT, "127.0.0.1", 0)),
        (port, _) -> port.limit(10, 1, (connection, task) -> {
          queue.execute(connection, task);
          arrived.release();
        }));
    return factory.getWebServer(context -> context.addServlet("api", new Api()).addMapping("/"));
  }

  @BeforeEach
  void start() {
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop();
    server.destroy();
  }

  @Test
  void aRefusedClientKeepsItsConnectionWhichIsReadAgainWhenItsMuteEnds() throws Exception {
    try (Socket client = connect(); Socket other = connect()) {
      assertThat(refuse(client)).startsWith("HTTP/1.1 429").contains("Retry-After: 1\r\n");

      produce(client);
      // One poller watches both connections: by the other's second request it has seen the muted one's.
      for (int i = 0; i < 2; i++) {
        produce(other);
        begun.take().run();
        assertThat(client.getInputStream().available()).as("answered while muted").isZero();
        assertThat(answer(other)).startsWith("HTTP/1.1 200");
      }
      timers.take().run();
      begun.take().run();
      assertThat(answer(client)).startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void aClientIsToldHowLongItIsMuted() throws Exception {
    try (Socket first = connect(); Socket second = connect()) {
      refuse(first);
      assertThat(refuse(second)).startsWith("HTTP/1.1 429").contains("Retry-After: 5\r\n");
    }
  }

  @Test
  void aConnectionFromAProxyIsNotMuted() throws Exception {
    try (Socket proxy = connect()) {
      assertThat(refuse(proxy, "X-Forwarded-For: 198.51.100.7\r\n")).startsWith("HTTP/1.1 429").contains("Retry-After");
      produce(proxy);
      begun.take().run(); // no timer has run, so a muted connection would block here
      assertThat(answer(proxy)).startsWith("HTTP/1.1 200");
    }
  }

  private Socket connect() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), server.getPort());
  }

  /** Lets a produce wait too long behind another request; gives its answer. */
  private String refuse(Socket client) throws IOException, InterruptedException {
    return refuse(client, "");
  }

  private String refuse(Socket client, String headers) throws IOException, InterruptedException {
    queue.execute(this, _ -> {});
    produce(client, headers);
    arrived.acquire();
    nowMs.addAndGet(1_001);
    begun.take().run();
    begun.take().run();
    return answer(client);
  }

  private static void produce(Socket client) throws IOException {
    produce(client, "");
  }

  private static void produce(Socket client, String headers) throws IOException {
    client.getOutputStream()
        .write(
            ("POST /topics/t HTTP/1.1\r\nHost: b\r\n" + headers + "Content-Length: 2\r\n\r\n{}").getBytes(ISO_8859_1));
  }

  /** Its head; the body is skipped. */
  private static String answer(Socket client) throws IOException {
    client.setSoTimeout(30_000);
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = client.getInputStream().read();
      if (next < 0) {
        throw new EOFException("closed after: " + head);
      }
      head.append((char) next);
    }
    Matcher length = LENGTH.matcher(head);
    client.getInputStream().skipNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0);
    return head.toString();
  }
}
