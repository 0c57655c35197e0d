package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.springframework.http.converter.HttpMessageNotWritableException;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.web.context.request.async.AsyncRequestNotUsableException;
import tools.jackson.core.exc.JacksonIOException;

class ErrorAdviceTest {
  @Test
  void aClientThatDisconnectsDuringAJsonResponseIsNoFailure() throws IOException {
    Exception failure = new HttpMessageNotWritableException("Could not write JSON",
        JacksonIOException.construct(new AsyncRequestNotUsableException("Broken pipe")));
    MockHttpServletResponse response = new MockHttpServletResponse();
    new ErrorAdvice().unexpected(failure, new MockHttpServletRequest("GET", "/topics"), response);
    assertThat(response.getHeader(ApiFilter.REQUEST_ID)).isNull();
    assertThat(response.getContentAsByteArray()).isEmpty();
  }
}
