package io.ottla.broker.remote.bucket;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/** The bytes of an object that is to be uploaded. */
public interface Content {
  long length();

  /** Returns a new stream of exactly {@link #length} bytes. */
  InputStream open() throws IOException;

  @FunctionalInterface
  interface Source {
    InputStream open() throws IOException;
  }

  static Content of(byte[] bytes) {
    return of(bytes.length, () -> new ByteArrayInputStream(bytes));
  }

  static Content of(long length, Source source) {
    return new Content() {
      @Override
      public long length() {
        return length;
      }

      @Override
      public InputStream open() throws IOException {
        return source.open();
      }
    };
  }
}
