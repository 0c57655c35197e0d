package io.ottla.broker.remote.format;

/** Indicates that the content of an object is corrupt, inconsistent, or of an unknown version. */
public final class RemoteFormatException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public RemoteFormatException(String message) {
    super(message);
  }

  static void require(boolean condition, String problem) {
    if (!condition) {
      throw new RemoteFormatException(problem);
    }
  }
}
