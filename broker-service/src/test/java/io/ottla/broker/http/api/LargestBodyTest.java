package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;

/** With little memory a body is either read or too large: never one that is told to come back for ever. */
class LargestBodyTest {
  private final MemoryBudget budget = new MemoryBudget(16 * 1024 * 1024);

  @Test
  void theLargestBodyAllowedIsReadAndOneByteMoreIsTooLarge() throws Exception {
    int largest = (int) ((budget.largestHolding() - MemoryBudget.REQUEST_BYTES) / 2);

    assertThat(read(largest)).hasSize(largest);
    assertThatThrownBy(() -> read(largest + 1)).isInstanceOfSatisfying(OttlaException.class,
        refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.REQUEST_TOO_LARGE));
  }

  private byte[] read(int length) throws Exception {
    try (HeldMemory memory = budget.open(MemoryUse.PRODUCE)) {
      memory.hold(MemoryBudget.REQUEST_BYTES);
      MockHttpServletRequest request = new MockHttpServletRequest();
      request.setAttribute("io.ottla.memory", memory);
      byte[] body = new byte[length];
      Arrays.fill(body, (byte) ' ');
      request.setContent(body);
      return new BodyReader(Integer.MAX_VALUE - 16).readBytes(request);
    }
  }
}
