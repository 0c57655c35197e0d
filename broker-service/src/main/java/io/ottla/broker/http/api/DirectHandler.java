package io.ottla.broker.http.api;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** A fast path that handles some requests before Spring MVC looks up their handler. */
@FunctionalInterface
public interface DirectHandler {
  /** Handles the request and returns true, or returns false without any side effect. */
  boolean handle(HttpServletRequest request, HttpServletResponse response) throws IOException;
}
