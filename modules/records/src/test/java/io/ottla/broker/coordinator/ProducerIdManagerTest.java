package io.ottla.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.lifecycle.ControllerCalls;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsResponse;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** P36: producer ids come only from committed blocks. */
class ProducerIdManagerTest {
  private final AtomicLong nextBlock = new AtomicLong(3_000);
  private final Queue<AllocateProducerIdsRequest> requests = new ConcurrentLinkedQueue<>();
  private volatile boolean unavailable;
  private volatile CountDownLatch commits = new CountDownLatch(0);
  private final AtomicLong nowMs = new AtomicLong(1_000);
  private final ProducerIdManager ids = new ProducerIdManager(controllers(),
      new FixedView(101, 17, MetadataImage.EMPTY), nowMs::get);

  private ControllerCalls controllers() {
    return (ControllerCalls) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ControllerCalls.class},
        (proxy, method, arguments) -> allocate((AllocateProducerIdsRequest) arguments[0]));
  }

  private AllocateProducerIdsResponse allocate(AllocateProducerIdsRequest request) throws InterruptedException {
    requests.add(request);
    commits.await();
    if (unavailable) {
      throw new OttlaException(ErrorCode.CONTROLLER_NOT_AVAILABLE, "away");
    }
    return new AllocateProducerIdsResponse(nextBlock.getAndAdd(1_000), 1_000);
  }

  @Test
  void eachIdOfSuccessiveBlocksIsIssuedOnce() throws Exception {
    Set<Long> seen = ConcurrentHashMap.newKeySet();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int t = 0; t < 20; t++) {
        threads.execute(() -> {
          for (int i = 0; i < 250; i++) {
            ids.next().ifPresent(id -> assertThat(seen.add(id)).isTrue());
          }
        });
      }
    }
    assertThat(seen).hasSize(5_000).allMatch(id -> id >= 3_000 && id < nextBlock.get());
    assertThat(requests).hasSizeLessThanOrEqualTo(7)
        .containsOnly(new AllocateProducerIdsRequest(MetadataLog.CLUSTER, 101, 17));
  }

  @Test
  void theNextBlockIsPrefetched() {
    assertThat(ids.next()).hasValue(3_000);
    for (int i = 0; i < 600; i++) {
      ids.next();
    }
    await().until(() -> requests.size() == 2);
    unavailable = true;
    Set<Long> more = new HashSet<>();
    for (int i = 0; i < 1_000; i++) {
      ids.next().ifPresent(more::add);
    }
    assertThat(more).as("without a controller").hasSize(1_000);
  }

  @Test
  void whileTheControllersAreUnavailableNoIdIsIssuedAndNoCallerBlocks() {
    unavailable = true;
    assertThat(ids.next()).isEmpty();
    assertThat(ids.next()).isEmpty();
    assertThat(requests).as("a pause after a failure").hasSize(1);
    nowMs.addAndGet(300);
    commits = new CountDownLatch(1);
    for (int i = 0; i < 100; i++) {
      assertThat(ids.next()).as("at once, though an answer is outstanding").isEmpty();
    }
    unavailable = false;
    commits.countDown();
    await().until(() -> ids.next().isPresent());
    assertThat(requests).hasSizeGreaterThanOrEqualTo(2);
  }
}
