package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.Dialect;
import io.ottla.common.memory.MemoryBudget;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** Who waits when a broker is overloaded, and for how long. The test takes the turns of threads and timer. */
final class RequestQueueTest {
  private final Queue<Runnable> begun = new ArrayDeque<>();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private long nowMs;
  private double memoryTaken;
  private final RequestQueue queue = new RequestQueue(begun::add, 2, () -> nowMs, timers::add, () -> memoryTaken);
  private final List<Integer> order = new ArrayList<>();

  private void arrive(int requests) {
    for (int i = 0; i < requests; i++) {
      int number = i;
      queue.execute(() -> order.add(number));
    }
  }

  private MockHttpServletResponse send(String method, String path, Runnable handler) {
    return send(1, method, path, handler).getFirst();
  }

  /** So many requests of one connection, each of which is there when the one before has its answer. */
  private List<MockHttpServletResponse> send(int requests, String method, String path, Runnable handler) {
    List<MockHttpServletResponse> responses = Stream.generate(MockHttpServletResponse::new).limit(requests).toList();
    send(handler, () -> new MockHttpServletRequest(method, path), responses);
    return responses;
  }

  private void send(Runnable handler, Supplier<MockHttpServletRequest> requests,
      List<MockHttpServletResponse> responses) {
    ApiFilter filter = new ApiFilter(1_000_000, MemoryBudget.unlimited(), () -> (_, _, way) -> way.go(),
        () -> (_, _) -> {
          handler.run();
          return true;
        }, _ -> new ClientListener(Dialect.CONFLUENT, null), _ -> {});
    queue.execute(() -> {
      try {
        for (MockHttpServletResponse response : responses) {
          filter.doFilter(requests.get(), response, new MockFilterChain());
        }
      } catch (IOException | ServletException e) {
        throw new AssertionError(e);
      }
    });
  }

  @Test
  void requestsBeyondThePlacesBeginInTheOrderOfTheirArrival() {
    arrive(5);
    while (!begun.isEmpty()) {
      assertThat(begun).hasSizeLessThanOrEqualTo(2);
      begun.remove().run();
    }
    assertThat(order).containsExactly(0, 1, 2, 3, 4);
    timers.remove().run();
    assertThat(timers).as("nothing is watched at rest").isEmpty();
  }

  @Test
  void slowRequestsKeepNobodyOut() {
    arrive(5);
    nowMs = RequestQueue.SLOW_MS - 1;
    timers.remove().run();
    assertThat(begun).hasSize(2);
    nowMs++;
    timers.remove().run();
    assertThat(begun).hasSize(4);
    begun.remove().run();
    assertThat(begun).as("its place was given away before").hasSize(3);
  }

  @ParameterizedTest
  @CsvSource({"true, 499, 2", "true, 500, 4", "false, 100, 4"})
  void slowRequestsKeepTheirPlacesOnlyWhileMemoryIsScarceAndOthersAreAnswered(boolean scarce, long laterMs,
      int running) {
    memoryTaken = scarce ? 0.3 : 0.2;
    send("POST", "/topics/t", () -> {});
    arrive(8);
    nowMs = 900;
    begun.remove().run();
    nowMs += laterMs;
    timers.remove().run();
    assertThat(begun).hasSize(running);
  }

  @Test
  void whileMemoryIsFullFewAreServedAndThenMoreOneByOne() {
    RequestQueue large = new RequestQueue(begun::add, 100, () -> nowMs, timers::add, () -> memoryTaken);
    for (int i = 0; i < 500; i++) {
      large.execute(() -> {});
    }
    memoryTaken = 0.6;
    for (int i = 0; i < 200; i++) {
      begun.remove().run();
    }
    assertThat(begun).hasSize(RequestQueue.FEW);
    memoryTaken = 0.4;
    for (int i = 0; i < 10; i++) {
      begun.remove().run();
    }
    assertThat(begun).hasSize(RequestQueue.FEW + 10);
  }

  @ParameterizedTest
  @CsvSource({"1999, 2", "2000, 3"})
  void answersToOthersKeepNobodyInAPlaceForEver(long afterMs, int running) {
    memoryTaken = 0.3;
    send("POST", "/topics/t", () -> {});
    arrive(8);
    nowMs = afterMs;
    begun.remove().run();
    timers.remove().run();
    assertThat(begun).hasSize(running);
  }

  @ParameterizedTest
  @CsvSource({"POST, /topics/t, 1", "POST, /topics/t/partitions/0, 1", "GET, /topics/t/records, 2",
      "POST, /v3/clusters/c/topics/t/records, 2", "POST, /consumers/g, 2"})
  void onlyAProduceKeepsItsPlaceUntilItIsAnswered(String method, String path, int beside) {
    send(method, path, () -> order.add(begun.size()));
    arrive(3);
    begun.remove().run();
    assertThat(order).containsExactly(beside);
  }

  @Test
  void theNextProduceOfAConnectionTakesThePlaceOfTheOneBefore() {
    send(3, "POST", "/topics/t", () -> order.add(begun.size()));
    arrive(3);
    begun.remove().run();
    assertThat(order).containsExactly(1, 1, 1);
  }

  /** Or Tomcat would end the connection. Of a long body that is the lesser evil. */
  @ParameterizedTest
  @CsvSource({"100, true", "300000, false"})
  void aShortBodyIsReadBeforeItsRefusalLeaves(int bytes, boolean readBefore) {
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
    nowMs = 2 * RequestQueue.MAX_WAIT_MS;
    while (!begun.isEmpty()) {
      begun.remove().run();
    }
    assertThat(response.getStatus()).isEqualTo(429);
    assertThat(read).startsWith(readBefore);
  }

  /** Of so many that wait, the first two are refused. */
  private List<Mutes.Mute> refuseTwoOf(int waiting) {
    List<Mutes.Mute> mutes = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      queue.execute(() -> mutes.add(RequestQueue.mute()));
    }
    arrive(waiting);
    begun.remove().run();
    begun.remove().run();
    return mutes;
  }

  @ParameterizedTest
  @CsvSource({"100, 1", "9, 2", "3, 5", "0, 5"})
  void mutesGrowWithTheirNumberBesideThoseWhoWait(int waiting, int seconds) {
    assertThat(refuseTwoOf(waiting)).extracting(Mutes.Mute::seconds).containsExactly(1, seconds);
  }

  @Test
  void aMuteEndsWhenTheClientWasToldToComeBack() {
    List<Mutes.Mute> mutes = refuseTwoOf(9);
    nowMs = 999;
    timers.remove().run();
    assertThat(mutes).extracting(mute -> mute.end().isDone()).containsExactly(false, false);
    nowMs++;
    timers.remove().run();
    assertThat(mutes).extracting(mute -> mute.end().isDone()).containsExactly(true, false);
  }

  @Test
  void allMutesEndWithTheOverload() {
    List<Mutes.Mute> mutes = refuseTwoOf(0);
    timers.remove().run();
    assertThat(mutes).allMatch(mute -> mute.end().isDone());
    assertThat(timers).as("nothing is watched at rest").isEmpty();
  }

  @Test
  void theNextProduceOfAConnectionHasNotWaited() {
    arrive(2);
    List<MockHttpServletResponse> responses = send(2, "POST", "/topics/t", () -> {});
    nowMs = 2 * RequestQueue.MAX_WAIT_MS;
    while (!begun.isEmpty()) {
      begun.remove().run();
    }
    assertThat(responses).extracting(MockHttpServletResponse::getStatus).containsExactly(429, 200);
  }

  @ParameterizedTest
  @CsvSource({"POST, /topics/t, 1000, 200", "POST, /topics/t, 1001, 429", "GET, /topics/t/records, 5000, 200",
      "GET, /livez, 5000, 200"})
  void aProduceThatHasWaitedForMoreThanASecondIsRefused(String method, String path, long waitedMs, int status)
      throws IOException {
    arrive(2);
    MockHttpServletResponse response = send(method, path, () -> order.add(-1));
    nowMs = waitedMs;
    while (!begun.isEmpty()) {
      begun.remove().run();
    }
    assertThat(response.getStatus()).isEqualTo(status);
    if (status == 429) {
      assertThat(order).doesNotContain(-1);
      assertThat(response.getHeader("Retry-After")).isEqualTo("1");
      assertThat(response.getContentAsString()).contains("42902", "overloaded", "\"outcome\":\"refused\"");
    }
  }
}
