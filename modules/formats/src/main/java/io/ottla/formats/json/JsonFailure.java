package io.ottla.formats.json;

import java.io.IOException;
import tools.jackson.core.JacksonException;

/** Jackson's exceptions are unchecked. A codec converts them, so that the compiler makes its callers handle them. */
public final class JsonFailure {
  private JsonFailure() {
  }

  /** Returns the stream's own exception if the stream has failed, and otherwise one that describes the bad JSON. */
  public static IOException checked(JacksonException failure) {
    return failure.getCause() instanceof IOException cause
        ? cause
        : new IOException(failure.getMessage(), failure);
  }
}
