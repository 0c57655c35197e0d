package io.ottla.cli.consume;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HeldBack;
import io.ottla.cli.terminal.Console;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldBackWatchTest {
  @Test
  void aTransactionIsReportedOnceIfItIsOpenAtTheStartOrAtTwoSuccessiveChecks() {
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    HeldBackWatch watch = new HeldBackWatch(new Console(InputStream.nullInputStream(),
        new PrintStream(new ByteArrayOutputStream()), new PrintStream(errors, true, UTF_8), Console.Terminals.NONE,
        false));

    watch.start(List.of(new HeldBack("t", 0, 1, 2)));
    for (long from : new long[] {1, 1, 5, 7, 7, 7}) {
      watch.check(List.of(new HeldBack("t", 0, from, 10)));
    }

    assertThat(errors.toString(UTF_8).lines().filter(line -> line.startsWith("t-0"))).containsExactly(
        "t-0: an open transaction holds back offset 1", "t-0: an open transaction holds back offsets 7 to 9");
  }
}
