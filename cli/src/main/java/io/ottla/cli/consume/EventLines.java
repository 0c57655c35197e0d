package io.ottla.cli.consume;

import io.ottla.cli.client.AutoFormat;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.LineStream;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import tools.jackson.databind.JsonNode;

/** Parses the NDJSON of a tail or a search. */
final class EventLines {
  static final String NDJSON = "application/x-ndjson";

  private EventLines() {
  }

  /** Returns the event of a line. An error event is thrown, see {@link #retriable}. */
  static JsonNode parse(LineStream stream, byte[] line, ReadFormat format) throws IOException {
    JsonNode event = json(stream, line, format);
    if (event.has("error_code")) {
      int code = event.path("error_code").asInt(0);
      throw retriable(new Reply(stream.server(), code > 999 ? code / 100 : code, stream.headers(), line));
    }
    return event;
  }

  private static JsonNode json(LineStream stream, byte[] line, ReadFormat format) {
    try {
      return format == ReadFormat.AUTO ? AutoFormat.event(line) : Json.parse(line);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, stream.server() + " sent a line that is not JSON",
          "check that the URL is the client port of an Ottla broker");
    }
  }

  /** Returns an exception for an error that a retry may fix, and throws a {@link CommandFailure} for any other. */
  static IOException retriable(Reply error) {
    CommandFailure failure = ClusterClient.failure(error);
    if (error.status() < 500 && error.status() != 429 && error.status() != 408)
      throw failure;
    return new IOException(failure.text());
  }
}
