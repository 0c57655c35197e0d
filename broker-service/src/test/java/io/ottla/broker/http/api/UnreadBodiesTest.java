package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.memory.MemoryBudget;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** How long clients may go on to send what is refused already. */
@Tag("tomcat")
class UnreadBodiesTest {
  private static final long SECOND = 1_000_000_000L;

  private final List<Long> tookSeconds = new ArrayList<>();
  private long nanos;
  /** Two at a time may take long. */
  private final UnreadBodies bodies = new UnreadBodies(2 * 8 * MemoryBudget.REQUEST_BYTES, () -> nanos);

  /** A body of a byte a second that never ends. */
  private final class Trickle extends ServletInputStream {
    private final long begunNanos = nanos;
    private int others;

    /** @param others that begin while this one comes */
    Trickle(int others) {
      this.others = others;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) {
      if (others > 0) {
        UnreadBodiesTest.this.read(others - 1);
        others = 0;
        nanos = begunNanos;
      }
      nanos += SECOND;
      return 1;
    }

    @Override
    public int read() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isFinished() {
      return false;
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void setReadListener(ReadListener listener) {
      throw new UnsupportedOperationException();
    }
  }

  private void read(int others) {
    long begunNanos = nanos;
    Trickle trickle = new Trickle(others);
    try {
      bodies.drain(new MockHttpServletRequest("POST", "/topics/t") {
        @Override
        public long getContentLengthLong() {
          return Long.MAX_VALUE;
        }

        @Override
        public ServletInputStream getInputStream() {
          return trickle;
        }
      }, new MockHttpServletResponse());
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
    tookSeconds.add((nanos - begunNanos) / SECOND);
  }

  @Test
  void onlySomeAtATimeMayTakeLong() {
    read(4);
    assertThat(tookSeconds).as("the last to come is cut off at once").containsExactly(0L, 1L, 1L, 30L, 30L);
    tookSeconds.clear();
    read(0);
    assertThat(tookSeconds).as("once the others are through").containsExactly(30L);
  }
}
