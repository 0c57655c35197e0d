package io.ottla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.Cli.Outcome;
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
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ottla consume --group}: the group is where the output is, whatever happens. */
class ConsumeGroupTest {
  private static final int COUNT = 1000;
  @TempDir
  private Path home;
  private FakeBroker broker;

  @BeforeEach
  void write() throws IOException {
    broker = new FakeBroker(2);
    write(0, COUNT);
  }

  private void write(int from, int to) {
    String lines = IntStream.range(from, to).mapToObj(i -> i + "\n").collect(Collectors.joining());
    assertThat(new Cli(home).input(lines).run("produce", "t", "--server", broker.url()).exitCode()).isZero();
  }

  @AfterEach
  void close() {
    broker.close();
  }

  private Outcome consume(String... options) {
    return consume(new ByteArrayOutputStream(), options);
  }

  private Outcome consume(OutputStream out, String... options) {
    String[] arguments = {"consume", "t", "--group", "g", "--values", "--server", broker.url()};
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    Console console = new Console(new ByteArrayInputStream(new byte[0]),
        new PrintStream(out, false, StandardCharsets.UTF_8), new PrintStream(errors, true, StandardCharsets.UTF_8),
        Console.Terminals.NONE, false);
    int exitCode = Ottla.run(new Context(console, home, "java", Map.of()),
        Stream.concat(Arrays.stream(arguments), Arrays.stream(options)).toArray(String[]::new));
    return new Outcome(exitCode, out.toString(), errors.toString(StandardCharsets.UTF_8));
  }

  private long committed() {
    return broker.group().committed().values().stream().mapToLong(Long::longValue).sum();
  }

  private static List<Integer> numbers(Outcome outcome) {
    return outcome.lines().stream().map(Integer::valueOf).sorted().toList();
  }

  private static List<Integer> numbers(int from, int to) {
    return IntStream.range(from, to).boxed().toList();
  }

  @Test
  void eachRunGoesOnWhereTheLastOneEnded() {
    Outcome first = consume("--from-beginning", "--max", "10");
    assertThat(first.exitCode()).as(first.err()).isEqualTo(ExitCode.OK);
    assertThat(first.lines()).hasSize(10);
    assertThat(committed()).isEqualTo(10);
    Outcome second = consume("--from-beginning");
    assertThat(numbers(new Outcome(0, first.out() + second.out(), ""))).isEqualTo(numbers(0, COUNT));
    assertThat(consume("--from-beginning").out()).isEmpty();
    assertThat(committed()).isEqualTo(COUNT);
    assertThat(broker.group().hasMember()).isFalse();
  }

  @Test
  void markersAreCommittedOnlyAfterAllRecordsBeforeThemWerePrinted() {
    broker.group().endWithMarkers(1);
    Outcome first = consume("--from-beginning", "--max", Integer.toString(COUNT - 1));
    Outcome second = consume("--from-beginning");
    assertThat(second.lines()).hasSize(1);
    assertThat(numbers(new Outcome(0, first.out() + second.out(), ""))).isEqualTo(numbers(0, COUNT));
    assertThat(committed()).isEqualTo(COUNT + 2);
  }

  /** An output that breaks after some lines. */
  private static final class BrokenPipe extends OutputStream {
    private final ByteArrayOutputStream taken = new ByteArrayOutputStream();
    private boolean broken;

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      broken |= taken.size() + length > 1500;
      if (broken) {
        throw new IOException("Broken pipe");
      }
      taken.write(bytes, offset, length);
    }

    @Override
    public String toString() {
      return taken.toString(StandardCharsets.UTF_8);
    }
  }

  @Test
  void whatTheOutputDidNotTakeIsNotCommitted() {
    Outcome broken = consume(new BrokenPipe(), "--from-beginning");
    assertThat(broken.exitCode()).as(broken.err()).isEqualTo(ExitCode.OK);
    assertThat(committed()).isPositive().isLessThanOrEqualTo(broken.lines().size());
    assertThat(broker.group().hasMember()).isFalse();
    Outcome rest = consume("--from-beginning");
    assertThat(numbers(new Outcome(0, broken.out() + rest.out(), "")).stream().distinct().toList())
        .isEqualTo(numbers(0, COUNT));
  }

  /** Does something when the first page has been printed. */
  private OutputStream after(Consumer<FakeBroker> event) {
    return new ByteArrayOutputStream() {
      private boolean begun;

      @Override
      public synchronized void write(byte[] bytes, int offset, int length) {
        super.write(bytes, offset, length);
        if (!begun) {
          begun = true;
          event.accept(broker);
        }
      }
    };
  }

  @Test
  void theRunSurvivesTheOnlyBrokerThatItWasToldOf() {
    Outcome outcome = consume(after(FakeBroker::kill), "--from-beginning");
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(numbers(outcome)).isEqualTo(numbers(0, COUNT));
    assertThat(outcome.err().lines()).hasSize(1).first().asString().startsWith("retrying: ");
    assertThat(committed()).isEqualTo(COUNT);
  }

  @Test
  void aConsumerThatIsGoneIsCreatedAgain() {
    Outcome outcome = consume(after(at -> at.group().expire()), "--from-beginning");
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(numbers(outcome).stream().distinct().toList()).isEqualTo(numbers(0, COUNT));
    assertThat(broker.group().created()).hasSize(2);
    assertThat(outcome.err()).startsWith("retrying: ");
    assertThat(committed()).isEqualTo(COUNT);
  }

  @Test
  void optionsThatTheGroupDecidesAreRefused() {
    for (String option : List.of("--partition", "--offset")) {
      Outcome refused = consume(option, "0");
      assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
      assertThat(refused.err()).contains("--group").contains(option);
    }
    Outcome two = new Cli(home).run("consume", "t", "u", "--server", broker.url());
    assertThat(two.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(two.err()).contains("--group");
  }

  @Test
  void aConsumerThatLosesItsFirstResponseIsCreatedAgain() {
    broker.group().loseAnswers(1);
    Outcome outcome = consume("--from-beginning");
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(numbers(outcome)).isEqualTo(numbers(0, COUNT));
    assertThat(broker.group().created()).hasSize(2);
  }

  @Test
  void aLostResponseIsRepeatedWithoutRejoining() {
    Outcome outcome = consume(after(at -> at.group().loseAnswers(1)), "--from-beginning");
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(numbers(outcome)).isEqualTo(numbers(0, COUNT));
    assertThat(broker.group().created()).hasSize(1);
  }

  @Test
  void aGroupWhoseRecordsWereDeletedContinuesWithTheOldestAndReportsTheGap() {
    consume("--from-beginning", "--max", "2");
    broker.trim(4);
    Outcome outcome = consume("--max", "1");
    assertThat(outcome.err()).contains("t-0: offsets 2 to 3 were deleted before the group read them; continuing at 4");
    assertThat(outcome.lines()).hasSize(1);
    assertThat(broker.group().committed()).containsEntry(0, 5L);
  }

  @Test
  void theGapIsReportedOnceEvenIfNoRecordIsLeft() {
    consume("--from-beginning", "--max", "2");
    broker.trim(COUNT);
    Outcome outcome = consume("--from-beginning");
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(outcome.err()).contains("t-0: offsets 2 to " + (broker.partition(0).size() - 1) + " were deleted");
    assertThat(consume("--from-beginning").err()).isEmpty();
  }
}
