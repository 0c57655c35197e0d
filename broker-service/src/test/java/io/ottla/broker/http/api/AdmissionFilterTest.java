package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.admission.ConcurrencyLimiter;
import io.ottla.common.config.Dialect;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.tomcat.AnyHostProtocol;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.DelegatingServletInputStream;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** Which requests keep a permit, and which are rejected. The test runs the limiter's tasks and its timer itself. */
final class AdmissionFilterTest {
  private final Queue<Runnable> started = new ArrayDeque<>();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private long nowMs;
  private final ConcurrencyLimiter limiter =
      new ConcurrencyLimiter(2, MemoryBudget.unlimited(), () -> nowMs, started::add, timers::add);
  private final List<Integer> order = new ArrayList<>();

  private void arrive(int requests) {
    for (int i = 0; i < requests; i++) {
      int number = i;
      limiter.execute(new Object(), _ -> order.add(number));
    }
  }

  private MockHttpServletResponse send(String method, String path, Runnable handler) {
    return send(1, method, path, handler).getFirst();
  }

  /** Sends pipelined requests on one connection. */
  private List<MockHttpServletResponse> send(int requests, String method, String path, Runnable handler) {
    List<MockHttpServletResponse> responses = Stream.generate(MockHttpServletResponse::new).limit(requests).toList();
    send(handler, () -> new MockHttpServletRequest(method, path), responses);
    return responses;
  }

  private void send(Runnable handler, Supplier<MockHttpServletRequest> requests,
      List<MockHttpServletResponse> responses) {
    ApiFilter filter =
        new ApiFilter(new AdmissionFilter(1_000_000, MemoryBudget.unlimited()), (_, _) -> false,
            () -> (_, _, chain) -> chain.proceed(),
            () -> (_, _) -> {
              handler.run();
              return true;
            }, _ -> new ClientListener(Dialect.CONFLUENT, null), _ -> {});
    limiter.execute(new Object(), permit -> {
      try {
        for (MockHttpServletResponse response : responses) {
          MockHttpServletRequest request = requests.get();
          request.setAttribute(AnyHostProtocol.PERMIT, permit);
          filter.doFilter(request, response, new MockFilterChain());
        }
      } catch (IOException | ServletException e) {
        throw new AssertionError(e);
      }
    });
  }

  @Test
  void aSlowProduceLosesItsPermit() {
    send("POST", "/topics/t", () -> {
      nowMs = 100;
      timers.remove().run();
      order.add(started.size());
    });
    arrive(3);

    started.remove().run();

    assertThat(order).containsExactly(2);
  }

  /** Otherwise some hundred clients that slowly send rejected bodies would block all others. */
  @ParameterizedTest
  @ValueSource(ints = {1_000_000, 1_000_001})
  void aRequestReleasesItsPermitBeforeItsUnreadBodyIsDrained(long length) {
    send(() -> {}, () -> new MockHttpServletRequest("POST", "/topics/t") {
      @Override
      public long getContentLengthLong() {
        return length;
      }

      @Override
      public ServletInputStream getInputStream() {
        return new DelegatingServletInputStream(new InputStream() {
          @Override
          public int read() {
            order.add(started.size());
            return -1;
          }

          @Override
          public int read(byte[] into, int offset, int count) {
            return read();
          }
        });
      }
    }, List.of(new MockHttpServletResponse()));
    arrive(3);

    started.remove().run();

    assertThat(order).containsExactly(2);
  }

  @ParameterizedTest
  @CsvSource({"POST, /topics/t, 1", "POST, /topics/t/partitions/0, 1", "GET, /topics/t/records, 2",
      "POST, /v3/clusters/c/topics/t/records, 2", "POST, /consumers/g, 2"})
  void onlyAProduceKeepsItsPermitUntilItsResponse(String method, String path, int beside) {
    send(method, path, () -> order.add(started.size()));
    arrive(3);
    started.remove().run();
    assertThat(order).containsExactly(beside);
  }

  @Test
  void theNextProduceOfAConnectionReusesThePermit() {
    send(3, "POST", "/topics/t", () -> order.add(started.size()));
    arrive(3);
    started.remove().run();
    assertThat(order).containsExactly(1, 1, 1);
  }

  /** Otherwise Tomcat closes the connection, which is cheaper than reading only for a long body. */
  @ParameterizedTest
  @CsvSource({"100, true", "300000, false"})
  void aShortBodyIsReadBeforeItsRejectionIsSent(int bytes, boolean readBefore) {
    MockHttpServletRequest request = new MockHttpServletRequest("POST", "/topics/t");
    request.setContent(new byte[bytes]);
    List<Boolean> read = new ArrayList<>();
    MockHttpServletResponse response = new MockHttpServletResponse() {
      @Override
      public void flushBuffer() {
        read.add(request.getInputStream().isFinished());
      }
    };
    arrive(2);
    send(() -> {}, () -> request, List.of(response));
    nowMs = 2_000;
    while (!started.isEmpty()) {
      started.remove().run();
    }
    assertThat(response.getStatus()).isEqualTo(429);
    assertThat(read).startsWith(readBefore);
  }

  @Test
  void theNextProduceOfAConnectionHasNotWaited() {
    arrive(2);
    List<MockHttpServletResponse> responses = send(2, "POST", "/topics/t", () -> {});
    nowMs = 2_000;
    while (!started.isEmpty()) {
      started.remove().run();
    }
    assertThat(responses).extracting(MockHttpServletResponse::getStatus).containsExactly(429, 200);
  }

  @ParameterizedTest
  @CsvSource({"POST, /topics/t, 1000, 200", "POST, /topics/t, 1001, 429", "GET, /topics/t/records, 5000, 200",
      "GET, /livez, 5000, 200", "POST, /transactions/, 1001, 429", "POST, /transactions/t/abort, 5000, 200"})
  void aProduceThatHasWaitedForMoreThanASecondIsRejected(String method, String path, long waitedMs, int status)
      throws IOException {
    arrive(2);
    MockHttpServletResponse response = send(method, path, () -> order.add(-1));
    nowMs = waitedMs;
    while (!started.isEmpty()) {
      started.remove().run();
    }
    assertThat(response.getStatus()).isEqualTo(status);
    if (status == 429) {
      assertThat(order).doesNotContain(-1);
      assertThat(response.getHeader("Retry-After")).isEqualTo("1");
      assertThat(response.getContentAsString()).contains("42902", "overloaded", "\"outcome\":\"refused\"");
    }
  }
}
