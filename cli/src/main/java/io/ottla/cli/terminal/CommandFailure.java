package io.ottla.cli.terminal;

/**
 * An expected failure of a command, with its exit code. The message states in one line what failed and why. An optional
 * hint, printed on a second line, suggests what to do next.
 */
public class CommandFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final int exitCode;
  private final String hint;

  public CommandFailure(int exitCode, String message) {
    this(exitCode, message, "");
  }

  public CommandFailure(int exitCode, String message, String hint) {
    super(message);
    this.exitCode = exitCode;
    this.hint = hint;
  }

  /** Returns the exit code of the process, one of the constants in {@link ExitCode}. */
  public int exitCode() {
    return exitCode;
  }

  /** Returns a suggestion for the user, or an empty string if there is none. */
  public String hint() {
    return hint;
  }

  /** Returns the message, which is never null. */
  public String text() {
    String message = getMessage();
    return message == null ? getClass().getSimpleName() : message;
  }
}
