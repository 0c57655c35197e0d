package io.ottla.cli.client;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.net.URI;
import java.util.Map;
import java.util.stream.Collectors;

/** Thrown when no server could serve a request. The request was either not processed or is safe to retry. */
public final class ServerUnreachable extends CommandFailure {
  private static final long serialVersionUID = 1L;

  public ServerUnreachable(String message, String hint) {
    super(ExitCode.UNREACHABLE, message, hint);
  }

  /** Returns the error of each server, or a single error if it is the same for all servers. */
  static String describe(Map<URI, String> reasons) {
    return reasons.values().stream().distinct().count() == 1 ? reasons.values().iterator().next()
        : reasons.entrySet().stream().map(one -> one.getKey().getAuthority() + ": " + one.getValue())
            .collect(Collectors.joining("; "));
  }
}
