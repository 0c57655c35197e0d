package io.ottla.broker.golden;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.common.wire.WireJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.assertj.core.api.SoftAssertions;

/**
 * A golden file of bytes that released builds send or store, with one {@code name = bytes} entry per line. A test
 * checks each of its samples and then calls {@link #verify}, which reports all differences.
 *
 * <p>The file is append-only: {@code -Dottla.golden=update} adds the entries of new samples and changes no others.
 */
public final class GoldenFile {
  private static final String SEPARATOR = " = ";

  private final Path path;
  private final boolean update;
  private final Map<String, String> entries = new LinkedHashMap<>();
  private final Map<String, String> added = new LinkedHashMap<>();
  private final Set<String> checked = new HashSet<>();
  private final SampleCoverage coverage = new SampleCoverage();
  private final SoftAssertions softly = new SoftAssertions();

  /** One direction of a codec. */
  @FunctionalInterface
  public interface Conversion<F, T> {
    T apply(F from) throws IOException;
  }

  GoldenFile(Path path, boolean update) throws IOException {
    this.path = path;
    this.update = update;
    for (String line : Files.exists(path) ? Files.readAllLines(path) : List.<String>of()) {
      String[] entry = line.split(SEPARATOR, 2);
      assertThat(entries.put(entry[0], entry[1])).as("duplicate entry '%s'", entry[0]).isNull();
    }
  }

  /** Opens a file of the module under test. */
  public static GoldenFile open(String name) throws IOException {
    return new GoldenFile(Path.of("src/test/resources/golden", name),
        "update".equals(System.getProperty("ottla.golden")));
  }

  /** Checks that the sample encodes to the stored bytes, and that the stored bytes decode to the sample. */
  public <T> void check(String name, T sample, Conversion<T, byte[]> encode, Conversion<byte[], T> decode) {
    coverage.add(sample);
    try {
      Object decoded = decode.apply(encoded(name, encode.apply(sample)));
      softly.assertThat(decoded).as("decoded '%s'", name).isEqualTo(sample);
    } catch (IOException | RuntimeException e) {
      softly.fail("the codec of '" + name + "' failed: " + e, e);
    }
  }

  /** Checks a sample that is sent as plain JSON. */
  public void checkJson(String name, Object sample) {
    check(name, sample, WireJson::write, bytes -> WireJson.read(bytes, sample.getClass()));
  }

  /** Checks the key and the value of a state record in both directions. */
  public <T> void checkRecord(String name, T sample, Function<T, StateRecord> encode, Function<StateRecord, T> decode) {
    coverage.add(sample);
    Object decoded = decode.apply(encoded(name, encode.apply(sample)));
    softly.assertThat(decoded).as("decoded '%s'", name).isEqualTo(sample);
  }

  /** Compares a record with the stored record, and returns the stored record. A tombstone has no value entry. */
  public StateRecord encoded(String name, StateRecord record) {
    byte[] value = record.value();
    return new StateRecord(encoded(name + " key", record.key()),
        value == null ? null : encoded(name + " value", value));
  }

  /** Compares bytes with the stored bytes, and returns the stored bytes. */
  public byte[] encoded(String name, byte[] bytes) {
    assertThat(checked.add(name)).as("the sample name '%s' is unique", name).isTrue();
    String stored = entries.get(name);
    if (stored == null) {
      added.put(name, escape(bytes));
      return bytes;
    }
    softly.assertThat(escape(bytes)).as("encoded '%s'", name).isEqualTo(stored);
    return unescape(stored);
  }

  /** Returns stored bytes in a form that only earlier releases wrote, and that this build must still read. */
  public byte[] released(String name) {
    checked.add(name);
    return unescape(requireNonNull(entries.get(name), name));
  }

  /** Like {@link #released}, for the key and the value of a state record. */
  public StateRecord releasedRecord(String name) {
    return new StateRecord(released(name + " key"), released(name + " value"));
  }

  /** Returns the names of the samples that have been checked. */
  public Set<String> names() {
    return Set.copyOf(checked);
  }

  /** Fails on any difference or missing sample. The arguments are the subtypes without an encoding of their own. */
  public void verify(Class<?>... neverEncoded) throws IOException {
    softly.assertThat(entries.keySet().stream().filter(name -> !checked.contains(name)).toList())
        .as("released entries of %s without a sample", path.getFileName()).isEmpty();
    softly.assertThat(coverage.missing(Set.of(neverEncoded)))
        .as("subtypes, enum constants and fields without a sample").isEmpty();
    if (!update) {
      softly.assertThat(added.keySet()).as("samples without an entry; -Dottla.golden=update adds them").isEmpty();
    }
    softly.assertAll();
    if (!added.isEmpty()) {
      Files.write(path, added.entrySet().stream().map(entry -> entry.getKey() + SEPARATOR + entry.getValue()).toList(),
          StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
  }

  /** Percent-encodes all bytes except visible ASCII characters, so that JSON stays readable. */
  private static String escape(byte[] bytes) {
    StringBuilder text = new StringBuilder();
    for (byte one : bytes) {
      if (one > ' ' && one <= '~' && one != '%') {
        text.append((char) one);
      } else {
        text.append('%').append(HexFormat.of().toHexDigits(one));
      }
    }
    return text.toString();
  }

  private static byte[] unescape(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int at = 0;
    while (at < text.length()) {
      boolean escaped = text.charAt(at) == '%';
      bytes.write(escaped ? HexFormat.fromHexDigits(text, at + 1, at + 3) : text.charAt(at));
      at += escaped ? 3 : 1;
    }
    return bytes.toByteArray();
  }
}
