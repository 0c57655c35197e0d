package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.ottla.broker.security.Admission;
import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.Authenticator;
import io.ottla.broker.security.Credentials;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.security.RequestUsage;
import io.ottla.common.security.Caller;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

class AuthenticationFilterTest {
  @Test
  void aRequestIsChargedEvenIfItsClientDisconnects() {
    MockHttpServletRequest request = new MockHttpServletRequest("GET", "/topics/t/records");
    RequestUsage usage = mock(RequestUsage.class);
    Admission admission = mock(Admission.class);
    when(admission.admit(any(), any(), any())).thenReturn(new RequestContext(
        new Authentication(Caller.user("alice", "127.0.0.1"), true, () -> true), "CLIENT", HttpTransport.of(request),
        usage));
    AuthenticationFilter authenticationFilter =
        new AuthenticationFilter(Set.of(), null, mock(Authenticator.class), mock(SessionCookies.class), admission,
            () -> {}, _ -> "CLIENT");

    assertThatThrownBy(() -> authenticationFilter.enter(request, new MockHttpServletResponse(), () -> {
      throw new IOException("Broken pipe");
    })).hasMessage("Broken pipe");

    verify(usage).close();
  }

  @Test
  void theAuthorizationHeaderIsParsedIntoCredentials() {
    assertThat(AuthenticationFilter.parse("basic YWxpY2U6YTpi")).isEqualTo(new Credentials.Password("alice", "a:b"));
    assertThat(AuthenticationFilter.parse("Bearer  k1.secret ")).isEqualTo(new Credentials.Bearer("k1.secret"));
    assertThat(AuthenticationFilter.parse("Basic !")).isInstanceOf(Credentials.Malformed.class);
  }

  @Test
  void anUnknownSchemeDoesNotReachTheLog() {
    assertThat(AuthenticationFilter.parse("x".repeat(4_000) + " y")).isEqualTo(
        new Credentials.Malformed("other", "The scheme of the Authorization header must be Basic or Bearer."));
  }
}
