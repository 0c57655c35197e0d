package io.ottla.broker.http.api.records.read;

import io.ottla.broker.http.api.TailType;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.TopicReadCommand;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** Serves a read as a live tail, if its Accept header requests one. Each command has the request's parameters. */
public interface TailOpener {
  void partition(ReadCommand command, TailType type, HttpServletRequest request, HttpServletResponse response)
      throws IOException;

  void topic(TopicReadCommand command, TailType type, HttpServletRequest request, HttpServletResponse response)
      throws IOException;
}
