package io.ottla.broker.mirror.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.ottla.common.config.HostAndPort;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.MemoryBudget;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SourceFilesTest {
  private static final String BOM = "\uFEFF";
  private static final String JAAS = "org.apache.kafka.common.security.plain.PlainLoginModule required "
      + "username=\"mirror\" password=\"secret-ä#=\";";
  private static final String FILE = """
      bootstrap.servers=one.example:9092,two.example:9093
      security.protocol=SASL_SSL
      sasl.mechanism=PLAIN
      sasl.jaas.config=%s
      """.formatted(JAAS);

  @TempDir
  private Path directory;

  static Stream<Named<byte[]>> savedForms() {
    return Stream.of(named("plain", FILE.getBytes(UTF_8)), named("CRLF", FILE.replace("\n", "\r\n").getBytes(UTF_8)),
        named("CR", FILE.replace("\n", "\r").getBytes(UTF_8)), named("no final newline", FILE.strip().getBytes(UTF_8)),
        named("UTF-8 with BOM", (BOM + FILE).getBytes(UTF_8)), named("UTF-16LE", (BOM + FILE).getBytes(UTF_16LE)),
        named("UTF-16BE", (BOM + FILE).getBytes(UTF_16BE)), named("ISO 8859-1", FILE.getBytes(ISO_8859_1)),
        named("escape sequences", FILE.replace("ä", "\\u00e4").replace(":9", "\\:9").getBytes(UTF_8)),
        named("comments and empty lines", ("# old\n\n! cluster\n" + FILE + "\n \n").getBytes(UTF_8)),
        named("spaces", FILE.replaceAll("(?m)^([a-z.]+)=(.*)$", "  $1 = $2 \t").getBytes(UTF_8)),
        named("colons", FILE.replaceAll("(?m)^([a-z.]+)=", "$1: ").getBytes(UTF_8)),
        named("continued lines", FILE.replace("required ", "required \\\r\n    ").getBytes(UTF_8)),
        named("lower-case protocol", FILE.replace("SASL_SSL", "sasl_ssl").getBytes(UTF_8)));
  }

  @ParameterizedTest
  @MethodSource("savedForms")
  void readsAFileAsEditorsSaveIt(byte[] bytes) throws IOException {
    Files.write(directory.resolve("old.properties"), bytes);

    assertThat(new SourceFiles(directory).read("old")).isEqualTo(new SourceSettings("old",
        List.of(new HostAndPort("one.example", 9092), new HostAndPort("two.example", 9093)),
        Map.of("bootstrap.servers", "one.example:9092,two.example:9093", "security.protocol", "SASL_SSL",
            "sasl.mechanism", "PLAIN", "sasl.jaas.config", JAAS),
        List.of()));
  }

  @Test
  void acceptsTheAddressFormsOfKafkasClients() throws IOException {
    SourceSettings settings = read("bootstrap.servers=SASL_SSL://kafka_1:9092 , [2001:db8::1]:9093,");

    assertThat(settings.bootstrap()).containsExactly(new HostAndPort("kafka_1", 9092),
        new HostAndPort("2001:db8::1", 9093));
    assertThat(settings.properties()).containsEntry("security.protocol", "PLAINTEXT");
  }

  static Stream<Arguments> mistakes() {
    return Stream.of(arguments("", "bootstrap.servers must be"),
        arguments("bootstrap.servers=secret", "bootstrap.servers must be"),
        arguments("bootstrap.servers=\"secret:9092\"", "bootstrap.servers must be"),
        arguments("bootstrap.servers=a:9092;secret:9092", "bootstrap.servers must be"),
        arguments("bootstrap.servers=a:9092 secret:9092", "bootstrap.servers must be"),
        arguments("bootstrap.servers=user:secret@a:9092", "bootstrap.servers must be"),
        arguments(FILE.replace("SASL_SSL", "secret"), "security.protocol must be"),
        arguments(FILE.replace("SASL_SSL", "SSL"), "has no effect with security.protocol=SSL"),
        arguments(FILE.replace("SASL_SSL", "SASL_PLAINTEXT") + "ssl.truststore.type=PEM", "has no effect"),
        arguments("bootstrap.servers=a:1\nssl.key.password=secret", "ssl.key.password has no effect"),
        arguments(FILE + "basic.auth.user.info=user:secret", "basic.auth.user.info is not a setting"),
        arguments(FILE + "sasl.password=secret", "sasl.password is not a setting"),
        arguments(FILE.replace("required ", "required\n"), "a line is not a setting"),
        arguments(FILE.replace("required ", "required \\ \n"), "a line is not a setting"),
        arguments(FILE + "ssl.key.password=\nmy.secret.phrase", "a line is not a setting"),
        arguments(FILE + "ssl.key.password=secret\\user", "backslash"),
        arguments(FILE + "ssl.keystore.location=secret", "ssl.keystore.location names a file"),
        arguments(FILE + "ssl.keystore.type=PKCS12ssl.keystore.password=secret", "ssl.keystore.type contains another"),
        arguments(FILE + "ssl.protocol=TLS \\\n ssl.key.password = secret", "ssl.protocol contains another"));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void explainsAMistakeWithoutAnyValue(String text, String explanation) {
    assertRejected(() -> read(text), explanation);
  }

  @Test
  void acceptsSecretsThatResembleSettings() throws IOException {
    assertThat(read(FILE.replace(";", " oauth.ssl.truststore.type=\"PEM\";") + "ssl.key.password=ssl.a=b").properties())
        .containsEntry("ssl.key.password", "ssl.a=b");
  }

  @Test
  void rejectsAHugeFile() {
    assertRejected(() -> read(FILE + "#".repeat(1024 * 1024)), "larger than 1 MiB");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "..", "../old", "sub/old", "sub\\old", "old\0", "password=secret"})
  void rejectsANameThatIsNoTopicName(String name) {
    assertRejected(() -> new SourceFiles(directory).read(name), "A source's name must have");
  }

  @Test
  void explainsAMissingFile() throws IOException {
    Files.createDirectory(directory.resolve("folder.properties"));

    assertRejected(() -> new SourceFiles(null).read("old"), "Set mirror.sources.dir");
    assertRejected(() -> new SourceFiles(directory).read("old"), "no file old.properties");
    assertRejected(() -> new SourceFiles(directory).read("folder"), "cannot read folder.properties");
  }

  @Test
  void aRenewedStoreChangesTheSettings() throws IOException {
    Path store = Files.createFile(directory.resolve("ca.pem"));
    String text = FILE + "ssl.truststore.location=ca.pem";
    SourceSettings before = read(text);
    assertThat(before.properties()).containsEntry("ssl.truststore.location", store.toString());
    assertThat(read(text)).isEqualTo(before);

    Files.setLastModifiedTime(store, FileTime.fromMillis(1_000));
    assertThat(read(text)).isNotEqualTo(before);
  }

  /** In Strimzi #8691, this mistake surfaced as a failed constructor. */
  @Test
  void explainsAWrongStorePassword() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (OutputStream out = Files.newOutputStream(directory.resolve("ca.p12"))) {
      store.store(out, "right".toCharArray());
    }
    SourceSettings settings = read(FILE + "ssl.truststore.location=ca.p12\nssl.truststore.password=secret");
    SourceContext context = new SourceContext(() -> "local", _ -> true, MemoryBudget.unlimited());

    assertRejected(() -> Source.open(settings, null, context).close(), "password");
  }

  @Test
  void theSettingsDoNotPrintTheirCredentials() throws IOException {
    assertThat(read(FILE).toString()).doesNotContain("secret");
  }

  private SourceSettings read(String text) throws IOException {
    Files.writeString(directory.resolve("old.properties"), text);
    return new SourceFiles(directory).read("old");
  }

  private static void assertRejected(ThrowingCallable call, String explanation) {
    assertThatThrownBy(call).hasMessageContaining(explanation).hasMessageNotContaining("secret").hasNoCause()
        .isInstanceOfSatisfying(OttlaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_MIRROR_SOURCE));
  }
}
