package io.ottla.broker.registry.format.protobuf.codec;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.ENUM;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.ottla.broker.registry.format.InvalidPayloadException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Caches the properties of a field that the checks need for every value. */
final class Field {
  final FieldDescriptor descriptor;
  /** The position in {@link MessageType#requiredFields}, or -1. */
  final int requiredIndex;
  final String name;
  final FieldDescriptor.Type type;
  /** The wire type of one value that is not packed. */
  final int wireType;
  final boolean repeated;
  final boolean map;
  final boolean isNullValue;
  /** Whether the type is an enum that allows only its declared numbers, as in proto2. */
  final boolean closedEnum;
  private final MessageTypes types;
  /** Set on first use, because types can be recursive. */
  private volatile @Nullable MessageType message;

  Field(FieldDescriptor descriptor, int requiredIndex, MessageTypes types) {
    this.descriptor = descriptor;
    this.requiredIndex = requiredIndex;
    this.name = descriptor.isExtension() ? "[" + descriptor.getFullName() + "]" : descriptor.getName();
    this.type = descriptor.getType();
    this.wireType = descriptor.getLiteType().getWireType();
    this.repeated = descriptor.isRepeated();
    this.map = descriptor.isMapField();
    this.isNullValue = type == ENUM && typeName().equals("google.protobuf.NullValue");
    this.closedEnum = isNullValue || descriptor.legacyEnumFieldTreatedAsClosed();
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

  /** Checks a number of this field's enum, before the library sees it. */
  void checkEnumNumber(int number) {
    if (descriptor.getEnumType().findValueByNumber(number) != null) {
      return;
    }
    if (closedEnum) {
      throw new InvalidPayloadException("", "the enum " + typeName() + " has no value with the number " + number);
    }
    types.addUndeclaredNumber(descriptor.getEnumType(), number);
  }

  /** Returns the JSON member name for a value of this field, which is the key of a map. */
  String keyText(Object key) {
    return switch (type) {
      case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) key);
      case UINT64, FIXED64 -> Long.toUnsignedString((Long) key);
      default -> key.toString();
    };
  }

  InvalidPayloadException missing() {
    return new InvalidPayloadException("", "the required field is missing").within(name);
  }

  String typeName() {
    return typeName(descriptor);
  }

  static String typeName(FieldDescriptor descriptor) {
    return switch (descriptor.getType()) {
      case ENUM -> descriptor.getEnumType().getFullName();
      case MESSAGE, GROUP -> descriptor.getMessageType().getFullName();
      default -> descriptor.getType().name().toLowerCase(Locale.ROOT);
    };
  }
}
