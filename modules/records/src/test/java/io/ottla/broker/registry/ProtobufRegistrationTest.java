package io.ottla.broker.registry;

import static io.ottla.broker.registry.RegistryFixture.protobuf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.registry.Submission.Origin;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadOutput;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.StoredSchema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Examples of message paths and package names. {@link MessagePathPropertyTest} covers random files. */
class ProtobufRegistrationTest {
  private static final String PROTO3 = "syntax = \"proto3\"; ";
  /** Both version 0.3 and Confluent's registry can return this text, with different meanings. */
  private static final String EVENT = """
      syntax = "proto3";

      message Event {
        map<string, string> labels = 1;

        message Paid {
          int64 paid_cents = 1;
        }
        message Refunded {
          int64 refunded_cents = 1;
        }
      }
      """;
  private static final String PAID = "{\"paid_cents\":\"50\"}";
  private static final String REFUNDED = "{\"refunded_cents\":\"50\"}";

  private final RegistryFixture registry = new RegistryFixture();

  private String decode(StoredSchema stored, int nestedIndex) {
    PayloadOutput out = new PayloadOutput(HeldMemory.unlimited(), 1_000);
    registry.parsed(stored).codec(List.of(0, nestedIndex)).decode(ByteBuffer.wrap(new byte[] {0x08, 0x32}),
        JsonMapping.PLAIN, out, PayloadBudget.unlimitedMemory());
    return new String(out.array(), 0, out.size(), StandardCharsets.UTF_8);
  }

  @Test
  void aNewIdCountsDeclaredMessagesAndAnOldIdAlsoCountsMaps() {
    StoredSchema old = registry.storeCompiled(protobuf(EVENT, false));
    StoredSchema added = registry.client.register("other", protobuf(EVENT, false)).schema();

    assertThat(old.text()).isEqualTo(EVENT);
    assertThat(List.of(decode(old, 1), decode(old, 2))).containsExactly(PAID, REFUNDED);
    assertThat(List.of(decode(added, 0), decode(added, 1))).containsExactly(PAID, REFUNDED);
    assertThat(added.guid()).isNotEqualTo(old.guid());
  }

  @ParameterizedTest
  @ValueSource(strings = {"proto2", "proto3"})
  void theNextVersionOfAnUpgradedSubjectIsCompatibleAndKeepsItsPaths(String syntax) {
    String text = EVENT.replace("proto3", syntax).replace("int64", "optional int64");
    registry.storeCompiled(protobuf(text, false));
    StoredSchema next = registry.countMapEntries(true).register(protobuf(text + "message B {}", false));

    assertThat(next.text()).contains("message LabelsEntry");
    assertThat(List.of(decode(next, 1), decode(next, 2))).containsExactly(PAID, REFUNDED);
    assertThatThrownBy(() -> registry.client.register("other", protobuf(text.replace("<string", "<float"), false)))
        .hasMessageContaining("key");
  }

  @Test
  void aRestoreCannotUseAnIdWithOtherPaths() {
    registry.register(protobuf(EVENT, false));
    SchemaContent content = protobuf(EVENT, false).content();

    assertThat(registry.lookUp(new Submission(content, false, null, null, null, false, Origin.OTTLA))).isZero();
    assertThatThrownBy(() -> registry.copy(1, EVENT, Origin.OTTLA)).hasMessageContaining("belongs to another schema");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anImportWithoutAnOriginCountsDeclaredMessages(boolean force) {
    registry.admin.setMode(null, RegistryMode.IMPORT, false);

    assertThat(decode(registry.register(new Submission(protobuf(EVENT, false).content(), null, 5, 1, null, force)), 0))
        .isEqualTo(PAID);
  }

  @Test
  void aGroupDoesNotDisplaceADeclaredMessage() {
    String text = "message A { oneof o { group G = 1 { optional int32 n = 2; } } message B {} }";
    ParsedSchema schema = registry.parsed(registry.register(protobuf(text, false)));

    assertThat(schema.messagePath("A.B")).containsExactly(0, 0);
    assertThat(schema.messagePath("A.G")).containsExactly(0, 1);
  }

  @Test
  void theOrderOfMessagesAndAnUndefinedOptionDistinguishSchemas() {
    String text = PROTO3 + "message A { int32 a = 1 [(unit) = 1]; } message B {}";
    StoredSchema stored = registry.register(protobuf(text, false));

    assertThat(registry.lookUp(protobuf(registry.parsed(stored).serializedText(), false))).isEqualTo(1);
    assertThat(registry.lookUp(protobuf(text.replace("1]", "2]"), false))).isZero();
    assertThat(registry.lookUp(protobuf(PROTO3 + "message B {} message A { int32 a = 1 [(unit) = 1]; }", false)))
        .isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"pg-main.public.orders", "db-010", "db.2024.orders-01"})
  void aPackageOfKafkaConnectRegistersAndImports(String name) {
    String text = PROTO3 + "package " + name + "; message Envelope { Value after = 1; message Value {} }";
    ParsedSchema schema = registry.parsed(registry.register(protobuf(text, true)));
    assertThat(schema.codec(schema.messagePath("Envelope.Value")).recordName()).isEqualTo(name + ".Envelope.Value");
    assertThat(registry.lookUp(protobuf(schema.serializedText(), false))).isEqualTo(1);
    assertThat(registry.copy(9, text, Origin.OTHER).text()).contains("package " + name + ";");
  }
}
