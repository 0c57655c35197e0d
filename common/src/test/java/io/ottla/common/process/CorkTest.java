package io.ottla.common.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What is held back is never lost, and not held for long. */
@Timeout(30)
class CorkTest {
  private final Semaphore done = new Semaphore(0);
  private final Runnable write = done::release;

  /** The time limit may strike in any one round. */
  @Test
  void anActionIsDoneOnceBehindTheOutermostCork() {
    assertThat(IntStream.range(0, 100).mapToObj(_ -> {
      List<String> order = new CopyOnWriteArrayList<>();
      Runnable flush = () -> order.add("flush");
      Cork.each(
          List.of(() -> Cork.around(() -> Cork.defer(flush)), () -> Cork.defer(flush), () -> order.add("last step")));
      return List.copyOf(order);
    })).contains(List.of("last step", "flush"));
  }

  @Test
  void whatFailsLosesNothingOfOthersAndLeavesNoCork() throws InterruptedException {
    Runnable fail = () -> {
      throw new IllegalStateException("on purpose");
    };
    assertThatThrownBy(() -> Cork.each(List.of(() -> {
      Cork.defer(fail);
      Cork.defer(write);
      fail.run();
    }, write))).hasMessage("on purpose");
    done.acquire(2);
    Cork.defer(write);
    assertThat(done.availablePermits()).isOne();
  }

  @Test
  void aStepThatHangsKeepsNeitherWhatIsHeldNorLaterStepsWaiting() throws InterruptedException {
    Semaphore disk = new Semaphore(0);
    Thread turn = Thread
        .startVirtualThread(() -> Cork.each(List.of(() -> Cork.defer(write), disk::acquireUninterruptibly,
            disk::acquireUninterruptibly, write)));
    done.acquire(2);
    disk.release(2);
    turn.join();
    assertThat(done.availablePermits()).as("done a second time").isZero();
  }
}
