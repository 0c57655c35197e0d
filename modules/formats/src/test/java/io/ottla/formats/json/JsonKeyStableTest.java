package io.ottla.formats.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * The canonical form of keys, which determines their partitions. The expected values are those of release 0.4.0 and
 * must never change. Each line of an input has one line in the result.
 */
class JsonKeyStableTest {
  private static String keys(String lines) {
    return lines.lines().map(line -> key(line) + "\n").collect(joining());
  }

  private static String key(String json) {
    try {
      return new String(JsonKey.of(json.getBytes(UTF_8)), UTF_8);
    } catch (IOException e) {
      return "rejected";
    }
  }

  @Test
  void numbers() {
    assertThat(keys("""
        [1.0, 1e3, 1E+400, 1e-400, -0.0, -0e5, 100, 1.50e-7, 1e21, 1e64, 1e65, 4.9e-324]
        [2147483648, 9223372036854775808, -123456789012345678901234567890]
        0.1000000000000000055511151231257827021181583404541015625000
        01
        +1
        1.
        NaN
        """)).isEqualTo("""
        [1,1000,1E400,1E-400,0,0,100,0.00000015,1000000000000000000000,\
        10000000000000000000000000000000000000000000000000000000000000000,1E65,49E-325]
        [2147483648,9223372036854775808,-123456789012345678901234567890]
        0.1000000000000000055511151231257827021181583404541015625
        rejected
        rejected
        rejected
        rejected
        """);
  }

  @Test
  void strings() {
    assertThat(keys("""
        "é€😀 / <LS>\u007f"
        "\\u00E9\\u20ac\\uD83D\\uDE00 \\/ \\u2028\\u007F"
        "\\u0000\\b\\t\\n\\u000B\\f\\r\\u001F\\"\\\\"
        ["\\uD800", "\\uDC00x", "\\uDE00\\uD83D"]
        "\\x41"
        """.replace("<LS>", "\u2028"))).isEqualTo("""
        "é€😀 / <LS>\u007f"
        "é€😀 / <LS>\u007f"
        "\\u0000\\b\\t\\n\\u000b\\f\\r\\u001f\\"\\\\"
        ["\\ud800","\\udc00x","\\ude00\\ud83d"]
        rejected
        """.replace("<LS>", "\u2028"));
  }

  @Test
  void members() {
    assertThat(keys("""
        {"b": 1, "a": {"z": [], "": null}, "B": 2, "a b": 3, "10": 4, "9": 5}
        {"😀": 1, "\\uFB01": 2, "é": 3, "\\n": 4, "/": 5, "\\uD83D\\uDE01": 6}
        {"\\uD800": 1}
        {"a": 1, "a": 2}
        {"a": 1, "\\u0061": 2}
        {"a": 1,}
        {"a": 1} 2
        """)).isEqualTo("""
        {"10":4,"9":5,"B":2,"a b":3,"a":{"":null,"z":[]},"b":1}
        {"/":5,"\\n":4,"é":3,"ﬁ":2,"😀":1,"😁":6}
        rejected
        rejected
        rejected
        rejected
        rejected
        """);
  }
}
