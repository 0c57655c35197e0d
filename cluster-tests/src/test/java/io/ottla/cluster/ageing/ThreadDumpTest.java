package io.ottla.cluster.ageing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.Waiting;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class ThreadDumpTest {
  private static ThreadFactory named(String name) {
    return Thread.ofPlatform().daemon().name(name + "-", 1).factory();
  }

  private static Map<String, Integer> inUse() {
    try {
      return ThreadDump.inUse((String) ManagementFactory.getPlatformMBeanServer().invoke(
          new ObjectName("com.sun.management:type=DiagnosticCommand"), "threadPrint", new Object[] {new String[0]},
          new String[] {String[].class.getName()}));
    } catch (JMException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void blockedWorkersAndThePoolsThatNeverShrinkCount() {
    Semaphore blocker = new Semaphore(0);
    try (ExecutorService idle = Executors.newCachedThreadPool(named("expiring"));
        ExecutorService blocked = Executors.newCachedThreadPool(named("blocked"));
        ExecutorService fixed = Executors.newFixedThreadPool(2, named("fixed"));
        ExecutorService timer = Executors.newSingleThreadScheduledExecutor(named("timer"))) {
      try {
        for (int i = 0; i < 2; i++) {
          idle.execute(() -> {});
          fixed.execute(() -> {});
          timer.execute(() -> {});
          blocked.execute(blocker::acquireUninterruptibly);
        }
        Waiting.until("the idle threads are omitted", Duration.ofSeconds(30), () -> !inUse().containsKey("expiring-N"));

        assertThat(inUse()).containsEntry("blocked-N", 2).containsEntry("fixed-N", 2).containsEntry("timer-N", 1);
      } finally {
        blocker.release(2);
      }
    }
  }
}
