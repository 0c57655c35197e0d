package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Written as the JDK writes it, wherever a piece ends. */
class JsonBytesTest {
  @Test
  void base64OfAnyLengthAtAnyPlace() {
    byte[] bytes = new byte[400];
    new Random(1).nextBytes(bytes);
    for (int before = 0; before < 70; before++) {
      for (int to = 3; to <= bytes.length; to++) {
        String start = " ".repeat(before);
        assertThat(new JsonBytes(0).raw(JsonBytes.ascii(start)).base64(bytes, 3, to).toString())
            .isEqualTo(start + '"' + Base64.getEncoder().encodeToString(Arrays.copyOfRange(bytes, 3, to)) + '"');
      }
    }
  }

  @Test
  void numbersOfAnyLength() {
    JsonBytes out = new JsonBytes(0);
    StringBuilder expected = new StringBuilder();
    long power = 1;
    for (int digits = 1; digits <= 19; digits++, power *= 10) {
      for (long number : new long[] {power - 1, power, power + 1, -power, Long.MAX_VALUE / power}) {
        out.number(number).raw(',');
        expected.append(number).append(',');
      }
    }
    assertThat(out.toString()).isEqualTo(expected.toString());
  }
}
