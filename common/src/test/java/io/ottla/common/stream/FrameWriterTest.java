package io.ottla.common.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.process.EventLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Who writes what is queued. The socket is this test, and takes everything. */
@Timeout(30)
class FrameWriterTest implements FrameWriter.Output {

  private static final int BYTES = 4_000_000;

  private final Thread loop = Thread.currentThread();
  private final AtomicInteger writesOfTheLoop = new AtomicInteger();
  private final Semaphore written = new Semaphore(0);

  @Override
  public void write(ByteBuffer bytes) {
    writesOfTheLoop.addAndGet(Thread.currentThread().equals(loop) ? 1 : 0);
    written.release(bytes.remaining());
    bytes.position(bytes.limit());
  }

  @Override
  public void failed(IOException reason) {
    throw new AssertionError(reason);
  }

  @Test
  void theEventLoopLeavesALongMessageToAnotherThread() throws InterruptedException {
    SendQueue queue = new SendQueue(BYTES);
    FrameWriter writer = new FrameWriter(queue, this);
    EventLoop eventLoop = new EventLoop(() -> 0, new EventLoop.Driver() {});
    queue.offer(new Message(1, 1, () -> {}, ByteBuffer.allocate(BYTES)));
    eventLoop.offer(() -> writer.queued(eventLoop));
    eventLoop.runIteration();
    written.acquire(BYTES);
    assertThat(writesOfTheLoop).hasValue(2);
  }
}
