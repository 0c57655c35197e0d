package io.ottla.broker.http.api;

import io.ottla.broker.access.RequestContext;
import jakarta.servlet.http.HttpServletRequest;
import java.util.function.Function;

/** Gives a controller a gateway that is bound to the {@link RequestContext} of an HTTP request. */
public final class PerRequest<T> {
  private final Function<RequestContext, T> bind;

  /** @param bind creates the gateway for a context */
  public PerRequest(Function<RequestContext, T> bind) {
    this.bind = bind;
  }

  /** Returns the gateway that acts for the client of this request. */
  public T of(HttpServletRequest request) {
    return bind.apply(AuthenticationFilter.context(request));
  }
}
