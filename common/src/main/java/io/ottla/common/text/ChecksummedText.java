package io.ottla.common.text;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The codec for small, human-readable text files whose last line is the CRC32C of all preceding lines. Decoding returns
 * null if the file is missing, of a different kind, or corrupt. The three formats differ slightly, to stay compatible
 * with the files written since the first release. This class is stateless.
 */
public final class ChecksummedText {
  private static final String VALUES_END = "crc32c=%08x\n";
  private static final String CHECKPOINT_END = "crc32c %08x\n";
  private static final String LINES_END = "crc32c %x\n";

  private ChecksummedText() {
  }

  /** Encodes a map as {@code name=value} lines, in iteration order. */
  public static byte[] encode(SequencedMap<String, String> values) {
    StringBuilder text = new StringBuilder();
    values.forEach((name, value) -> {
      if (name.indexOf('=') >= 0 || name.indexOf('\n') >= 0 || value.indexOf('\n') >= 0) {
        throw new IllegalArgumentException("'" + name + "' cannot be stored as a line of text");
      }
      text.append(name).append('=').append(value).append('\n');
    });
    return appendChecksum(text.toString(), VALUES_END);
  }

  /** Decodes the output of {@link #encode(SequencedMap)}. */
  public static @Nullable SequencedMap<String, String> decodeValues(byte @Nullable [] content) {
    String text = verifyAndStripChecksum(content, VALUES_END);
    if (text == null) {
      return null;
    }
    SequencedMap<String, String> values = new LinkedHashMap<>();
    text.lines().forEach(line -> {
      int equals = line.indexOf('=');
      values.put(line.substring(0, equals), line.substring(equals + 1));
    });
    return values;
  }

  /** Encodes the lines of a checkpoint file, preceded by a header line with the file's kind and version. */
  public static byte[] encode(String kind, List<String> lines) {
    return appendChecksum(firstLine(kind) + text(lines), CHECKPOINT_END);
  }

  /** Decodes the output of {@link #encode(String, List)} for a checkpoint file of the given kind. */
  public static @Nullable List<String> decode(String kind, byte @Nullable [] content) {
    String text = verifyAndStripChecksum(content, CHECKPOINT_END);
    String first = firstLine(kind);
    return text == null || !text.startsWith(first) ? null : text.substring(first.length()).lines().toList();
  }

  private static String firstLine(String kind) {
    return "ottla " + kind + " 1\n";
  }

  /** Encodes lines without a header line. */
  public static byte[] encode(List<String> lines) {
    return appendChecksum(text(lines), LINES_END);
  }

  /** Decodes the output of {@link #encode(List)}. */
  public static @Nullable List<String> decodeLines(byte @Nullable [] content) {
    String text = verifyAndStripChecksum(content, LINES_END);
    return text == null ? null : text.lines().toList();
  }

  private static String text(List<String> lines) {
    return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
  }

  private static byte[] appendChecksum(String text, String end) {
    return (text + lastLine(text, end)).getBytes(StandardCharsets.UTF_8);
  }

  private static @Nullable String verifyAndStripChecksum(byte @Nullable [] content, String end) {
    if (content == null) {
      return null;
    }
    String all = new String(content, StandardCharsets.UTF_8);
    int last = all.lastIndexOf(end.substring(0, end.indexOf('%')));
    String text = all.substring(0, Math.max(0, last));
    return last >= 0 && all.substring(last).equals(lastLine(text, end)) ? text : null;
  }

  private static String lastLine(String text, String end) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return String.format(end, crc.getValue());
  }
}
