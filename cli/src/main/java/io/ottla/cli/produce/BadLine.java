package io.ottla.cli.produce;

/** Thrown when input cannot be converted to a record. Unless the error is fatal, reading can continue. */
final class BadLine extends Exception {
  private static final long serialVersionUID = 1L;
  private final long line;
  private final String remedy;
  private final boolean fatal;

  /**
   * @param line the 1-based number of the invalid line
   */
  BadLine(long line, String reason) {
    this(line, reason, "");
  }

  /**
   * @param remedy a suggestion for the user, or an empty string if the reason is sufficient
   */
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
   * Returns an error that {@code --skip-rejected} must not skip, because the following lines depend on this line. An
   * example is an invalid CSV header.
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
