package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.Dialect;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.MemoryBudget;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.mock.web.DelegatingServletInputStream;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** How many requests begin at a time. */
final class RequestGateTest {
  private final List<Thread> threads = new ArrayList<>();
  private final RequestGate gate = new RequestGate(request -> threads.add(Thread.startVirtualThread(request)), 2);
  private final AtomicInteger begun = new AtomicInteger();

  private void join() throws InterruptedException {
    for (Thread thread : threads) {
      thread.join();
    }
  }

  @Test
  void noMoreBeginThanThereArePlaces() throws InterruptedException {
    AtomicInteger most = new AtomicInteger();
    for (int i = 0; i < 200; i++) {
      gate.execute(() -> {
        most.accumulateAndGet(begun.incrementAndGet(), Math::max);
        Thread.yield();
        begun.decrementAndGet();
      });
    }
    join();
    assertThat(most).hasValueBetween(1, 2);
  }

  /** Else readers that wait for records would keep out everybody else. */
  @Test
  @Timeout(60)
  void requestsThatTheFilterHasAdmittedMakeRoom() throws InterruptedException {
    CountDownLatch all = new CountDownLatch(50);
    ApiFilter filter = new ApiFilter(1_000, MemoryBudget.unlimited(), () -> (request, response, way) -> way.go(),
        () -> (request, response) -> {
          all.countDown();
          awaitQuietly(all);
          return true;
        }, _ -> new ClientListener(Dialect.CONFLUENT, null), _ -> {});
    for (int i = 0; i < 50; i++) {
      gate.execute(() -> serve(filter, new MockHttpServletRequest("GET", "/topics/t/records")));
    }
    join();
    assertThat(all.getCount()).isZero();
  }

  /** Else some hundred clients that send slowly what nobody wants would keep out everybody else. */
  @Test
  @Timeout(60)
  void refusedRequestsMakeRoomBeforeTheirBodiesCome() throws InterruptedException {
    CountDownLatch all = new CountDownLatch(50);
    ApiFilter filter = new ApiFilter(1_000, MemoryBudget.unlimited(),
        () -> (request, response, way) -> ErrorAnswer.write(request, response, ErrorCode.THROTTLED.exception("wait")),
        () -> (request, response) -> false, _ -> new ClientListener(Dialect.CONFLUENT, null), _ -> {});
    for (int i = 0; i < 50; i++) {
      int length = i % 2 == 0 ? 1_000 : 1_001;
      gate.execute(() -> serve(filter, new MockHttpServletRequest("POST", "/topics/t") {
        @Override
        public long getContentLengthLong() {
          return length;
        }

        @Override
        public ServletInputStream getInputStream() {
          return new DelegatingServletInputStream(new InputStream() {
            @Override
            public int read() {
              all.countDown();
              awaitQuietly(all);
              return -1;
            }

            @Override
            public int read(byte[] into, int offset, int length) {
              return read();
            }
          });
        }
      }));
    }
    join();
    assertThat(all.getCount()).isZero();
  }

  @Test
  void oneThatFailsMakesRoom() throws InterruptedException {
    for (int i = 0; i < 10; i++) {
      gate.execute(() -> {
        begun.incrementAndGet();
        throw new IllegalStateException("expected by this test");
      });
    }
    join();
    assertThat(begun).hasValue(10);
  }

  private static void serve(ApiFilter filter, MockHttpServletRequest request) {
    try {
      filter.doFilter(request, new MockHttpServletResponse(), new MockFilterChain());
    } catch (IOException | ServletException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
