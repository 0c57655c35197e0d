package io.ottla.formats.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeSecretTest {
  private static final String ONE = "1".repeat(32);
  private static final String TWO = "2".repeat(32);

  private static List<String> parse(String file) {
    return NodeSecret.parse(file).stream().map(one -> new String(one.key().getEncoded(), StandardCharsets.UTF_8))
        .toList();
  }

  @Test
  void aByteOrderMarkAndLineEndsAreNotPartOfASecret() {
    assertThat(parse("\uFEFF" + ONE + "\r\n")).containsExactly(ONE);
    assertThat(parse("\uFEFF" + TWO + "\r\n" + ONE + "\r\n")).containsExactly(TWO, ONE);
    assertThat(parse(TWO + "\n\uFEFF" + ONE + "\n")).containsExactly(TWO, ONE);
  }
}
