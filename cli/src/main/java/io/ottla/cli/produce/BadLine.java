package io.ottla.cli.produce;

/** A place in the input that cannot be made into a record. Unless it is fatal, reading can continue after it. */
final class BadLine extends Exception {
  private static final long serialVersionUID = 1L;
  private final long line;
  private final String remedy;
  private final boolean fatal;

  /** @param line where it is, from 1 */
  BadLine(long line, String reason) {
    this(line, reason, "");
  }

  /** @param remedy what the user can do; empty when the reason says it */
  BadLine(long line, String reason, String remedy) {
    this(line, reason, remedy, false);
  }

  private BadLine(long line, String reason, String remedy, boolean fatal) {
    super(reason);
    this.fatal = fatal;
    this.line = line;
    this.remedy = remedy;
  }

  /**
   * A line that {@code --skip-rejected} must not skip, because the following lines depend on it, such as a CSV header.
   */
  static BadLine fatal(long line, String reason, String remedy) {
    return new BadLine(line, reason, remedy, true);
  }

  boolean isFatal() {
    return fatal;
  }

  long line() {
    return line;
  }

  String reason() {
    return "" + getMessage();
  }

  String remedy() {
    return remedy;
  }
}
