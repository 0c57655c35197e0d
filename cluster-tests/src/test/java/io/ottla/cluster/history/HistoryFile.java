package io.ottla.cluster.history;

import io.ottla.formats.json.JsonDefaults;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectReader;

/** A history on disk; read as often as needed, since it may be larger than memory. */
public record HistoryFile(Path path) implements History {
  private static final ObjectReader JSON = JsonDefaults.mapper().build().readerFor(Event.class);

  @Override
  public void forEach(Consumer<Event> visitor) {
    try (BufferedReader lines = Files.newBufferedReader(path)) {
      long number = 1;
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        try {
          Event event = JSON.readValue(line);
          visitor.accept(event);
        } catch (JacksonException e) {
          throw new IllegalStateException(path + " line " + number + " is not an event: " + line, e);
        }
        number++;
      }
    } catch (IOException e) {
      throw new IllegalStateException("cannot read " + path, e);
    }
  }
}
