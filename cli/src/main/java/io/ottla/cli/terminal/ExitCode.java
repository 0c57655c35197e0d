package io.ottla.cli.terminal;

/** The exit codes of the CLI. Scripts depend on these numbers, so their meanings never change. */
public final class ExitCode {
  public static final int OK = 0;
  /** The server rejected the request, or another failure occurred that has no specific exit code. */
  public static final int FAILED = 1;
  /** The command line is invalid; nothing was attempted. */
  public static final int USAGE = 2;
  /** The specified topic, node or cluster does not exist. */
  public static final int NOT_FOUND = 3;
  /** The resource already exists, or the operation conflicts with the current state. */
  public static final int CONFLICT = 4;
  /** Authentication or authorization failed. */
  public static final int DENIED = 5;
  /** No server could be reached, or the cluster has no leader for the operation; nothing was written. */
  public static final int UNREACHABLE = 6;
  /** The outcome is unknown, typically because no response arrived: the operation may or may not have taken effect. */
  public static final int UNKNOWN_OUTCOME = 7;
  /** The operation succeeded partially; standard error reports the parts that failed. */
  public static final int PARTLY_DONE = 8;

  private ExitCode() {
  }
}
