package io.ottla.broker.log.cleaner;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyHashTest {
  private static final int KEYS = 4_096;

  private static int longestChain(KeyHash hash, List<byte[]> keys) {
    int[] buckets = new int[KEYS];
    keys.forEach(key -> buckets[hash.of(key) & (KEYS - 1)]++);
    return Arrays.stream(buckets).max().orElseThrow();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void keysThatDefeatSimpleHashFunctionsSpreadOverTheBuckets() {
    List<IntFunction<byte[]>> families = List.of(i -> bytes("key-" + i), byte[]::new,
        i -> bytes(Integer.toBinaryString(KEYS + i).replace("0", "Aa").replace("1", "BB")));
    for (IntFunction<byte[]> family : families) {
      assertThat(longestChain(new KeyHash(0x5DEECE66D1234567L), IntStream.range(0, KEYS).mapToObj(family).toList()))
          .isLessThan(12);
    }
  }

  @Test
  void keysThatShareABucketUnderOneSeedDoNotUnderAnother() {
    KeyHash known = new KeyHash(0x5DEECE66D1234567L);
    List<byte[]> chosen = IntStream.iterate(0, i -> i + 1).mapToObj(i -> bytes("key-" + i))
        .filter(key -> (known.of(key) & (KEYS - 1)) == 0).limit(50).toList();
    assertThat(longestChain(new KeyHash(0x1B873593CC9E2D51L), chosen)).isLessThan(4);
  }
}
