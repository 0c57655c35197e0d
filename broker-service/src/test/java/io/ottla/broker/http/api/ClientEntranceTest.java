package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.ottla.broker.access.Authentication;
import io.ottla.broker.access.Logins;
import io.ottla.broker.access.Throttle;
import io.ottla.common.security.Caller;
import io.ottla.broker.security.Quotas;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** What a client is charged with. */
class ClientEntranceTest {
  @Test
  void aReaderThatLeavesBeforeTheEndIsChargedAllTheSame() {
    Caller alice = Caller.user("alice", "127.0.0.1");
    Logins logins = mock(Logins.class);
    when(logins.authenticate(any(), any(), any(), any())).thenReturn(new Authentication(alice, true, () -> true));
    Throttle throttle = mock(Throttle.class);
    when(throttle.isOn()).thenReturn(true);
    HttpServletResponse broken = new HttpServletResponseWrapper(new MockHttpServletResponse()) {
      @Override
      public void flushBuffer() throws IOException {
        throw new IOException("Broken pipe");
      }
    };

    assertThatThrownBy(() -> new ClientEntrance(Set.of(), logins, throttle, _ -> "CLIENT")
        .enter(new MockHttpServletRequest("GET", "/topics/t/records"), broken, () -> {})).hasMessage("Broken pipe");

    verify(throttle).used(eq(alice), eq(Quotas.CONSUME), anyLong());
  }
}
