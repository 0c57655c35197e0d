package io.ottla.common.metadata.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.wire.WireJson;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The digests and stored forms of metadata. The expected values and both resources are those of release 0.4.0 and must
 * never change. The log has every type of record of that release, with text that JSON writers escape in different ways.
 */
class MetadataStableTest {
  private static final String TEXT = "é😀/\u2028\0\b\t\n\f\r\u001f\u007f\"\\\ud800";
  /** The entries up to this index create the state. The later entries remove parts of it. */
  private static final int FULL_INDEX = 48;

  private static String resource(String name) throws IOException {
    try (InputStream in = MetadataStableTest.class.getResourceAsStream("/io/ottla/common/metadata/" + name)) {
      return new String(requireNonNull(in).readAllBytes(), UTF_8);
    }
  }

  private static List<String> log() throws IOException {
    return resource("stable-log.jsonl").lines().toList();
  }

  private static MetadataImage replay(List<String> entries) {
    MetadataImage image = MetadataImage.EMPTY;
    for (String entry : entries) {
      image = MetadataDelta.apply(image, image.index() + 1, 1, MetadataJson.decode(entry.getBytes(UTF_8)));
    }
    return image;
  }

  @Test
  void logEntries() throws IOException {
    for (String entry : log()) {
      assertThat(new String(MetadataJson.encode(MetadataJson.decode(entry.getBytes(UTF_8))), UTF_8)).isEqualTo(entry);
    }
  }

  @Test
  void imageDigests() throws IOException {
    assertThat(replay(log().subList(0, FULL_INDEX)).digest() + "\n" + replay(log()).digest() + "\n")
        .isEqualTo("""
        340e375b5ee3d170b5ffe732646c641eb72e00180684753cf12f059cdc2febf6
        29a864abb7ff6929dd2d48a988837244d7c140701df0a01d59df9cb374ac8e3e
        """);
  }

  @Test
  void snapshot() throws IOException {
    MetadataImage image = replay(log().subList(0, FULL_INDEX));
    String released = resource("stable-snapshot.jsonl");
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    ImageSnapshot.write(image, written);

    assertThat(written.toString(UTF_8)).isEqualTo(released);
    assertThat(ImageSnapshot.read(new ByteArrayInputStream(released.getBytes(UTF_8)), FULL_INDEX, 1).digest())
        .isEqualTo(image.digest());
  }

  @Test
  void schemaFingerprintAndGuid() {
    SchemaContent content =
        new SchemaContent(SchemaType.JSON, TEXT, List.of(new SchemaReference("é", "s/😀", 2)), "{\"a\":1.0}");
    assertThat(content.fingerprint() + "\n" + content.guid() + "\n").isEqualTo("""
        Fingerprint[first=-7624573545851129543, second=4846491068359006848, third=5662356758791319154, \
        fourth=-7652817843992490563]
        b7b05eab-bfb9-85c3-6e9b-c731c91379d9
        """);
  }

  /** The digests of checkpoints and the issuer in a session token are computed from this form. */
  @Test
  void scalarsBetweenNodes() {
    List<Object> scalars = List.of(TEXT, 1.0, 1e7, 2e23, -0.0, 0.1f, Double.NaN, Long.MIN_VALUE,
        new BigDecimal("1.10E+400"), new byte[] {-1, -17});
    assertThat(new String(WireJson.write(scalars), UTF_8)).isEqualTo("""
        ["é\\uD83D\\uDE00/<LS>\\u0000\\b\\t\\n\\f\\r\\u001F\u007f\\"\\\\\\uD800",1.0,1.0E7,2.0E23,-0.0,0.1,"NaN",\
        -9223372036854775808,1.10E+400,"/+8="]""".replace("<LS>", "\u2028"));
  }
}
