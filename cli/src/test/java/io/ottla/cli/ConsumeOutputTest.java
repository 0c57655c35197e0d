package io.ottla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.command.Context;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsumeOutputTest {
  @TempDir
  private Path home;

  /** A reader that is slow to take the last record: the command may not end before it has it. */
  private static final class SlowReader extends OutputStream {
    private final ByteArrayOutputStream taken = new ByteArrayOutputStream();
    private final CountDownLatch ended = new CountDownLatch(1);

    @Override
    public void write(int b) {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      try {
        if (ended.await(150, TimeUnit.MILLISECONDS))
          return;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      taken.write(bytes, offset, length);
    }
  }

  @Test
  void theLastRecordOfMaxIsPrintedBeforeTheCommandEnds() throws IOException {
    try (FakeBroker broker = new FakeBroker(1)) {
      assertThat(new Cli(home).input("one\ntwo\nthree\n").run("produce", "t", "--server", broker.url()).exitCode())
          .isZero();
      SlowReader reader = new SlowReader();
      Console console = new Console(new ByteArrayInputStream(new byte[0]),
          new PrintStream(reader, false, StandardCharsets.UTF_8), new PrintStream(new ByteArrayOutputStream()),
          Console.Terminals.NONE, false);
      int exitCode = Ottla.run(new Context(console, home, "java", Map.of()), "consume", "t", "--from-beginning",
          "--values", "--max", "2", "--server", broker.url());
      reader.ended.countDown();
      assertThat(exitCode).isEqualTo(ExitCode.OK);
      assertThat(reader.taken.toString(StandardCharsets.UTF_8)).isEqualTo("one\ntwo\n");
    }
  }

  @Test
  void followingEndsWhenTheTopicWasDeletedAndMadeAgain() throws IOException {
    try (FakeBroker broker = new FakeBroker(1)) {
      assertThat(new Cli(home).input("one\n").run("produce", "t", "--server", broker.url()).exitCode()).isZero();
      OutputStream recreating = new OutputStream() {
        @Override
        public void write(int b) {
          broker.recreate();
        }
      };
      ByteArrayOutputStream errors = new ByteArrayOutputStream();
      Console console = new Console(new ByteArrayInputStream(new byte[0]), new PrintStream(recreating, true,
          StandardCharsets.UTF_8), new PrintStream(errors, true, StandardCharsets.UTF_8), Console.Terminals.NONE,
          false);
      int exitCode = Ottla.run(new Context(console, home, "java", Map.of()), "consume", "t", "--from-beginning",
          "--follow", "--server", broker.url());
      assertThat(exitCode).isEqualTo(ExitCode.NOT_FOUND);
      assertThat(errors.toString(StandardCharsets.UTF_8)).contains("Topic t is another one.");
    }
  }

  @Test
  void followingHoldsAtMostEightPagesOfManyPartitions() throws IOException {
    int partitions = 60;
    try (FakeBroker broker = new FakeBroker(partitions)) {
      String input = IntStream.range(0, partitions).mapToObj(number -> "{\"value\":1,\"partition\":" + number + "}\n")
          .collect(Collectors.joining());
      assertThat(new Cli(home).input(input)
          .run("produce", "t", "--input", "record", "--keep-partitions", "--server", broker.url()).exitCode()).isZero();
      List<Integer> unprintedPages = new ArrayList<>();
      OutputStream counting = new OutputStream() {
        @Override
        public void write(int b) {
          if (b == '\n') {
            unprintedPages.add(broker.pages() - unprintedPages.size());
          }
        }
      };
      broker.hideEnds();
      Console console = new Console(new ByteArrayInputStream(new byte[0]),
          new PrintStream(counting, true, StandardCharsets.UTF_8), new PrintStream(new ByteArrayOutputStream()),
          Console.Terminals.NONE, false);
      int exitCode = Ottla.run(new Context(console, home, "java", Map.of()), "consume", "t", "--from-beginning",
          "--follow", "--max", Integer.toString(partitions), "--server", broker.url());
      assertThat(exitCode).isEqualTo(ExitCode.OK);
      assertThat(unprintedPages).hasSize(partitions).allMatch(pages -> pages <= 8);
    }
  }
}
