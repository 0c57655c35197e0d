package io.ottla.cluster.kafka.clients;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ClientProcessTest {
  @Test
  void aFailureStartsWithTheExceptionThatEndedTheProgram() throws IOException {
    var command = new ProcessBuilder("sh", "-c",
        "exec >&2; echo warning; echo FATAL outer; echo FATAL cause; seq 5000; exit 1");
    try (var program = new ClientProcess("halting", command)) {
      assertThatThrownBy(program::finish).hasMessageStartingWith(
          "halting did not exit with status 0 (exit status 1).\nFATAL outer\nFATAL cause\nEnd of ");
    }
  }
}
