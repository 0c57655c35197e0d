package io.ottla.broker.registry.format.protobuf.codec;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.ENUM;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.GROUP;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.MESSAGE;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.WireFormat;
import io.ottla.broker.registry.format.InvalidPayloadException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The properties of a field that the codec needs for every value, computed once. */
final class Field {
  final FieldDescriptor descriptor;
  /** The position in {@link MessageType#fields}. */
  final int index;
  /** The position in {@link MessageType#requiredFields}, or -1. */
  final int requiredIndex;
  /** The position among the message's oneofs, or -1. */
  final int oneofIndex;
  final int number;
  final String name;
  final String jsonName;
  final FieldDescriptor.Type type;
  /** The wire type of one value that is not packed. */
  final int wireType;
  final boolean isMessage;
  final boolean repeated;
  final boolean map;
  final boolean packable;
  final boolean packed;
  /** Whether a default value differs from an absent one. */
  final boolean hasPresence;
  /** Whether the type is an enum of proto2, which allows only its declared numbers. */
  final boolean closedEnum;
  final boolean isNullValue;
  private final MessageTypes types;
  /** Set on first use, because types can be recursive. */
  private volatile @Nullable MessageType message;

  Field(FieldDescriptor descriptor, int index, int requiredIndex, String name, String jsonName, MessageTypes types) {
    this.descriptor = descriptor;
    this.index = index;
    this.requiredIndex = requiredIndex;
    OneofDescriptor oneof = descriptor.getRealContainingOneof();
    this.oneofIndex = oneof == null ? -1 : oneof.getIndex();
    this.number = descriptor.getNumber();
    this.name = name;
    this.jsonName = jsonName;
    this.type = descriptor.getType();
    this.wireType = descriptor.getLiteType().getWireType();
    this.isMessage = type == MESSAGE || type == GROUP;
    this.repeated = descriptor.isRepeated();
    this.map = descriptor.isMapField();
    this.packable = descriptor.isPackable();
    this.packed = descriptor.isPacked();
    this.hasPresence = descriptor.hasPresence() || (descriptor.isExtension() && !repeated);
    this.closedEnum = type == ENUM && descriptor.getEnumType().isClosed();
    this.isNullValue = type == ENUM && descriptor.getEnumType().getFullName().equals("google.protobuf.NullValue");
    this.types = types;
  }

  MessageType message() {
    MessageType result = message;
    if (result == null) {
      result = types.type(descriptor.getMessageType());
      message = result;
    }
    return result;
  }

  /** Returns whether the tag starts a packed list, and rejects a wire type that this field cannot have. */
  boolean isPackedList(int tag) {
    int actual = tag & 7;
    if (actual == wireType) {
      return false;
    }
    if (packable && actual == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
      return true;
    }
    throw new InvalidPayloadException("",
        "the data has the wire type " + actual + ", but the type " + typeName() + " has the wire type " + wireType);
  }

  /** Returns whether JSON's null is a value of this field's type, as opposed to the absence of a value. */
  boolean acceptsNull() {
    return isNullValue || (isMessage && message().form == JsonForm.VALUE);
  }

  void checkEnumNumber(int value) {
    if (closedEnum && descriptor.getEnumType().findValueByNumber(value) == null) {
      throw new InvalidPayloadException("", "the enum " + typeName() + " has no value with the number " + value);
    }
  }

  InvalidPayloadException missing() {
    return new InvalidPayloadException("", "the required field is missing").within(name);
  }

  String typeName() {
    if (type == ENUM) {
      return descriptor.getEnumType().getFullName();
    }
    return isMessage ? descriptor.getMessageType().getFullName() : type.name().toLowerCase(Locale.ROOT);
  }
}
