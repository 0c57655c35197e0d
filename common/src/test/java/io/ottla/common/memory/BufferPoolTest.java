package io.ottla.common.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A pooled buffer that two requests use at once would send one client's records to another. */
class BufferPoolTest {
  private static final int HALF = BufferPool.BUFFER_BYTES / 2;

  private final BufferPool pool = new BufferPool(BufferPool.BUFFER_BYTES);

  private HeldMemory request() {
    HeldMemory memory = HeldMemory.unlimited();
    memory.borrowFrom(pool);
    return memory;
  }

  @Test
  void aRequestSharesOneBufferAmongItsPartsAndThenUsesTheHeap() {
    HeldMemory memory = request();
    ByteBuffer first = memory.allocate(HALF);
    ByteBuffer second = memory.allocate(HALF);
    first.put(0, new byte[HALF]).put(HALF - 1, (byte) 1);
    second.put(0, new byte[HALF]);

    assertThat(List.of(first, second)).allMatch(part -> part.isDirect() && part.capacity() == HALF);
    assertThat(first.get(HALF - 1)).isOne();
    assertThat(memory.allocate(HALF).isDirect()).isFalse();
  }

  @Test
  void smallAndOversizedPartsAndRequestsWithoutAPoolUseTheHeap() {
    assertThat(request().allocate(HeldMemory.MIN_POOLED_BYTES - 1).isDirect()).isFalse();
    assertThat(request().allocate(BufferPool.BUFFER_BYTES + 1).isDirect()).isFalse();
    assertThat(HeldMemory.unlimited().allocate(HALF).isDirect()).isFalse();
  }

  @Test
  void aBufferIsLentAgainOnlyAfterItsRequestHasEnded() {
    HeldMemory first = request();
    first.allocate(HALF);
    assertThat(request().allocate(HALF).isDirect()).isFalse();

    first.close();
    first.close();
    assertThat(first.allocate(HALF).isDirect()).isFalse();
    assertThat(request().allocate(BufferPool.BUFFER_BYTES).isDirect()).isTrue();
    assertThat(request().allocate(HALF).isDirect()).isFalse();
  }

  @Test
  void aReadThatHangsKeepsItsBufferAfterTheResponse() {
    CompletableFuture<Boolean> read = new CompletableFuture<>();
    HeldMemory first = request();
    first.allocate(HALF);
    first.retainUntil(read);
    first.close();
    assertThat(request().allocate(HALF).isDirect()).isFalse();

    read.complete(true);
    assertThat(request().allocate(HALF).isDirect()).isTrue();
  }
}
