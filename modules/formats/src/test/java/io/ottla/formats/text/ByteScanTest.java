package io.ottla.formats.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Every byte at every place of a word, beside neighbours that make a subtraction borrow. */
class ByteScanTest {
  private static int first(byte[] bytes, int from, int to, IntPredicate wanted) {
    return IntStream.range(from, to).filter(at -> wanted.test(bytes[at] & 0xff)).findFirst().orElse(to);
  }

  @Test
  void searchesFindWhatALookAtEachByteFinds() {
    byte[] bytes = new byte[23];
    for (int filler : new int[] {1, ' ', '#', ']', 0x80, 0xa2, 0xff}) {
      for (int place = 0; place < bytes.length; place++) {
        for (int value = 0; value < 256; value++) {
          Arrays.fill(bytes, (byte) filler);
          bytes[place] = (byte) value;
          assertThat(ByteScan.nonAscii(bytes, 1, 21)).isEqualTo(first(bytes, 1, 21, b -> b > 127));
          assertThat(ByteScan.zero(bytes, 1, 21)).isEqualTo(first(bytes, 1, 21, b -> b == 0));
          assertThat(ByteScan.indexOf(bytes, 1, 21, (byte) 0xa3)).isEqualTo(first(bytes, 1, 21, b -> b == 0xa3));
          assertThat(ByteScan.escaped(bytes, 1, 21))
              .isEqualTo(first(bytes, 1, 21, b -> b < ' ' || b == '"' || b == '\\'));
        }
      }
    }
  }
}
