package io.ottla.broker.registry.format;

import static io.ottla.common.metadata.registry.SchemaType.AVRO;
import static io.ottla.common.metadata.registry.SchemaType.PROTOBUF;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.Header;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WireFormatTest {
  private static final UUID GUID = UUID.fromString("00112233-4455-6677-8899-aabbccddeeff");

  private static ByteBuffer bytes(String hex) {
    return ByteBuffer.wrap(HexFormat.of().parseHex("ff" + hex)).position(1);
  }

  private static String prefix(int id, List<Integer> path) {
    PayloadOutput out = new PayloadOutput(HeldMemory.unlimited(), 100);
    WireFormat.writePrefix(id, path, out);
    return HexFormat.of().formatHex(out.toByteArray());
  }

  @Test
  void thePrefixHasABigEndianIdAndAZigzagPath() {
    assertThat(prefix(0x0102, List.of())).isEqualTo("0000000102");
    assertThat(prefix(1, List.of(0))).isEqualTo("000000000100");
    assertThat(prefix(1, List.of(1, 0, 64))).isEqualTo("00000000010602008001");

    ByteBuffer value = bytes("00000001820602008001aa");
    Frame frame = WireFormat.read(value, List.of(), false);
    assertThat(frame.id()).isEqualTo(0x182);
    assertThat(frame.body(PROTOBUF)).isEqualTo(new Frame.Body(List.of(1, 0, 64), bytes("aa")));
    assertThat(frame.body(AVRO)).isEqualTo(new Frame.Body(List.of(), bytes("0602008001aa")));
    assertThat(value.position()).isOne();
  }

  @Test
  void aHeaderTakesPrecedenceOverAPayloadThatLooksLikeAPrefix() {
    List<Header> headers = List.of(new Header(WireFormat.VALUE_HEADER, new byte[] {9}),
        new Header(WireFormat.VALUE_HEADER, WireFormat.header(GUID, List.of(2))));
    Frame frame = WireFormat.read(bytes("0000000007"), headers, false);
    assertThat(frame.guid()).isEqualTo(GUID);
    assertThat(frame.body(PROTOBUF)).isEqualTo(new Frame.Body(List.of(2), bytes("0000000007")));
    assertThat(WireFormat.read(bytes("0000000007"), headers, true).id()).isEqualTo(7);
    assertThatThrownBy(() -> WireFormat.read(bytes("0000000007"), headers.subList(0, 1), false))
        .hasMessageContaining("__value_schema_id");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "00000001", "0100000001", "0000000001", "000000000101", "00000000010402",
      "0000000001feffffff0f", "000000000102feffffff7f", "0000000001808080808000"})
  void aMalformedPrefixOrPathIsRejected(String hex) {
    assertThatThrownBy(() -> WireFormat.read(bytes(hex), List.of(), false).body(PROTOBUF))
        .isInstanceOf(InvalidPayloadException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0807", "080812047275", "0d00000000"})
  void aProtobufMessageWithoutAPathIsTheFirstMessage(String message) {
    Frame frame = WireFormat.read(bytes("0000000001" + message), List.of(), false);
    assertThat(frame.body(PROTOBUF, path -> {
      throw new InvalidPayloadException("", "no message " + path);
    })).isEqualTo(new Frame.Body(List.of(0), bytes(message)));
  }

  @Test
  void aDeepPathThatTheSchemaHasIsNotTakenForAMessage() {
    Frame frame = WireFormat.read(bytes("00000000010800000002aa"), List.of(), false);
    assertThat(frame.body(PROTOBUF, _ -> {})).isEqualTo(new Frame.Body(List.of(0, 0, 0, 1), bytes("aa")));
  }

  @Test
  void anOutputChargesItsCapacityAndHasAMaximumSize() {
    HeldMemory memory = HeldMemory.unlimited();
    PayloadOutput out = new PayloadOutput(memory, 1_000);
    out.write(new byte[600]);
    out.write(new byte[400]);
    assertThat(memory.bytes()).isEqualTo(1_000);
    assertThatThrownBy(() -> out.write(0)).isInstanceOf(InvalidPayloadException.class);
    out.release();
    assertThat(memory.bytes()).isZero();
  }
}
