package io.ottla.common.tomcat;

import java.nio.ByteBuffer;
import org.apache.tomcat.util.net.ApplicationBufferHandler;
import org.jspecify.annotations.Nullable;

/** Receives a view of Tomcat's read buffer and never reads it. Tomcat adjusts the view after it has passed it. */
final class DiscardedInput implements ApplicationBufferHandler {
  private @Nullable ByteBuffer view;

  @Override
  public void setByteBuffer(ByteBuffer buffer) {
    view = buffer;
  }

  @Override
  public @Nullable ByteBuffer getByteBuffer() {
    return view;
  }

  @Override
  public void expand(int size) {
    // The view needs no capacity of its own.
  }
}
