package io.ottla.broker.http.api;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** Passes a request on or rejects it, like a servlet filter. */
@FunctionalInterface
public interface RequestFilter {
  @FunctionalInterface
  interface Chain {

    void proceed() throws IOException, ServletException;
  }

  /** Runs the chain for an accepted request, or writes the error response. */
  void enter(HttpServletRequest request, HttpServletResponse response, Chain chain)
      throws IOException, ServletException;
}
