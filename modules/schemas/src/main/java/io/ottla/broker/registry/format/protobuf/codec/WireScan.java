package io.ottla.broker.registry.format.protobuf.codec;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.ENUM;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.MESSAGE;
import static com.google.protobuf.WireFormat.WIRETYPE_END_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_START_GROUP;
import static com.google.protobuf.WireFormat.getTagFieldNumber;
import static com.google.protobuf.WireFormat.getTagWireType;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DynamicMessage;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.PayloadBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;

/**
 * A streaming pass over a payload, which checks it and estimates the cost of building a {@code DynamicMessage}. The
 * library alone needs over 100 bytes of heap per payload byte, and its errors name no field. It also replaces invalid
 * UTF-8 in proto2, and drops a value that has the wrong wire type or is not in a closed enum.
 *
 * <p>Validation rejects a field number that the schema does not define, except in an extension range. The record's id
 * names the schema that wrote it, so these bytes are left over, and no JSON consumer would see them.
 */
final class WireScan {
  private static final int NO_GROUP = 0;
  /** The strings, and the temporary copies for printing the longest string or its base64. */
  private static final int BYTES_PER_PAYLOAD_BYTE = 5;
  private static final int BYTES_PER_VALUE = 100;
  private static final int BYTES_PER_LIST = 120;
  private static final int BYTES_PER_PACKED_VALUE = 40;
  private static final int BYTES_PER_UNKNOWN_FIELD = 400;
  /** While the printer is in a message, it holds a sorted map of all declared fields. */
  private static final int BYTES_PER_DECLARED_FIELD = 80;

  private final ByteString payload;
  private final CodedInputStream in;
  private final boolean builds;
  private final boolean forJson;
  private boolean complete = true;
  private long bytes;
  private long steps;
  private int deepest;
  private int widest;
  private int longestKey;
  private int unknownFields;
  /** Whether the library may merge the current message into an earlier occurrence. */
  private boolean merges;

  private WireScan(ByteString payload, boolean builds, boolean forJson) {
    this.payload = payload;
    this.in = payload.newCodedInput();
    this.builds = builds;
    this.forJson = forJson;
  }

  /**
   * Returns false if a required field may be missing. A message can be split over several occurrences, so only the
   * merged message shows whether it is.
   */
  static boolean validate(MessageType type, ByteString payload, PayloadBudget budget) {
    budget.spend(1 + payload.size() / 8);
    WireScan scan = new WireScan(payload, false, false);
    scan.message(type, NO_GROUP, 1);
    return scan.complete;
  }

  /** Checks a payload at the given depth, and charges the work and the memory for building and printing it. */
  static void charge(MessageType type, ByteString payload, int depth, boolean forJson, PayloadBudget budget) {
    budget.spend(1 + payload.size() / 8);
    WireScan scan = new WireScan(payload, true, forJson);
    scan.message(type, NO_GROUP, depth);
    budget.spend(scan.steps);
    budget.allocate(scan.bytes + (long) BYTES_PER_PAYLOAD_BYTE * payload.size()
        + (long) BYTES_PER_DECLARED_FIELD * scan.widest * (scan.deepest - depth + 1));
  }

  private void message(MessageType type, int group, int depth) {
    MessageType.checkDepth(depth);
    if (forJson || (builds && type.descriptor.getOptions().getMessageSetWireFormat())) {
      type.checkHasJsonForm();
    }
    bytes += type.bytesPerMessage;
    // Each merge copies the unknown fields of the earlier occurrences.
    boolean merged = merges;
    steps += type.stepsPerMessage + (merged ? 10L * unknownFields : 0);
    deepest = Math.max(deepest, depth);
    widest = Math.max(widest, type.fields.length);
    BitSet required = type.requiredFields.isEmpty() ? null : new BitSet();
    // One bit for each field number, modulo 64.
    long seen = 0;
    int previousTag = 0;
    int start = in.getTotalBytesRead();
    for (int tagStart = start, tag; (tag = nextTag(group)) != 0; tagStart = in.getTotalBytesRead()) {
      Field field = type.field(getTagFieldNumber(tag));
      if (field == null) {
        unknownField(type, tag, depth);
        continue;
      }
      long bit = 1L << getTagFieldNumber(tag);
      merges = !field.repeated && (merged || (seen & bit) != 0);
      seen |= bit;
      try {
        occurrence(field, tag, depth);
      } catch (InvalidPayloadException e) {
        throw locate(e, type, field, payload.substring(start, tagStart));
      }
      bytes += BYTES_PER_VALUE + (field.repeated && tag != previousTag ? BYTES_PER_LIST : 0);
      previousTag = tag;
      steps += type.stepsPerValue;
      if (required != null && field.requiredIndex >= 0) {
        required.set(field.requiredIndex);
      }
      if (type.isMapEntry && getTagFieldNumber(tag) == 1) {
        // The printer sorts a map, and copies both keys for each comparison.
        longestKey = Math.max(longestKey, in.getTotalBytesRead() - tagStart);
      }
    }
    if (type.isMapEntry) {
      endMapEntry(type.fields[1], (seen & (1L << 2)) != 0);
    }
    complete &= required == null || required.cardinality() == type.requiredFields.size();
  }

  private void endMapEntry(Field value, boolean hasValue) {
    steps += 20 + longestKey / 8;
    // The library inserts an empty message for a missing value.
    if (!hasValue && value.type == MESSAGE) {
      complete &= value.message().requiredFields.isEmpty();
      bytes += 2L * value.message().bytesPerMessage;
      steps += value.message().stepsPerMessage;
    }
  }

  /** Returns the next tag of a message or group, or 0 after its last field. */
  private int nextTag(int group) {
    int tag;
    try {
      tag = in.readTag();
    } catch (IOException e) {
      throw new InvalidPayloadException("", "the data has an invalid tag, such as the field number 0");
    }
    if (tag != 0 && getTagWireType(tag) != WIRETYPE_END_GROUP) {
      return tag;
    }
    if (getTagFieldNumber(tag) != group) {
      throw tag == 0 ? malformed() : new InvalidPayloadException("", "the data ends a group that has not started");
    }
    return 0;
  }

  private void unknownField(MessageType type, int tag, int depth) {
    if (!forJson && !type.descriptor.isExtensionNumber(getTagFieldNumber(tag))) {
      throw new InvalidPayloadException("",
          "the message " + type.fullName() + " has no field with the number " + getTagFieldNumber(tag));
    }
    skip(tag, depth);
  }

  private void skip(int tag, int depth) {
    bytes += BYTES_PER_UNKNOWN_FIELD;
    steps += 20;
    unknownFields++;
    if (getTagWireType(tag) == WIRETYPE_START_GROUP) {
      MessageType.checkDepth(depth + 1);
      for (int inner; (inner = nextTag(getTagFieldNumber(tag))) != 0;) {
        skip(inner, depth + 1);
      }
      return;
    }
    try {
      in.skipField(tag);
    } catch (IOException e) {
      throw malformed();
    }
  }

  private void occurrence(Field field, int tag, int depth) {
    try {
      if (getTagWireType(tag) == field.wireType) {
        value(field, tag, depth);
      } else if (getTagWireType(tag) == WIRETYPE_LENGTH_DELIMITED && field.descriptor.isPackable()) {
        int outer = in.pushLimit(in.readRawVarint32());
        while (!in.isAtEnd()) {
          value(field, field.wireType, depth);
          bytes += BYTES_PER_PACKED_VALUE;
          steps += 2;
        }
        in.popLimit(outer);
      } else {
        throw new InvalidPayloadException("", "the data has the wire type " + getTagWireType(tag) + ", but the type "
            + field.typeName() + " has the wire type " + field.wireType);
      }
    } catch (IOException e) {
      throw malformed();
    }
  }

  private void value(Field field, int tag, int depth) throws IOException {
    switch (field.type) {
      case MESSAGE -> {
        int outer = in.pushLimit(in.readRawVarint32());
        message(field.message(), NO_GROUP, depth + 1);
        in.popLimit(outer);
      }
      case GROUP -> message(field.message(), getTagFieldNumber(tag), depth + 1);
      case STRING -> {
        int length = in.readRawVarint32();
        int start = in.getTotalBytesRead();
        in.skipRawBytes(length);
        if (!payload.substring(start, start + length).isValidUtf8()) {
          throw new InvalidPayloadException("", "the string is not valid UTF-8");
        }
      }
      default -> {
        if (field.type == ENUM && (builds || field.closedEnum)) {
          field.checkEnumNumber(in.readEnum());
        } else {
          in.skipField(tag);
        }
      }
    }
  }

  /** Adds the field to an error's location. An element's index or a map's key follows from the earlier fields. */
  private static InvalidPayloadException locate(InvalidPayloadException e, MessageType type, Field field,
      ByteString earlier) {
    CodedInputStream in = earlier.newCodedInput();
    try {
      if (type.isMapEntry) {
        if (field.descriptor.getNumber() == 1 || getTagFieldNumber(in.readTag()) != 1) {
          return e;
        }
        in.skipField(in.getLastTag());
        Field key = type.fields[0];
        return e.within(key.keyText(DynamicMessage.newBuilder(type.descriptor)
            .mergeFrom(earlier.substring(0, in.getTotalBytesRead())).getField(key.descriptor)));
      }
      if (field.repeated && !field.map && !field.descriptor.isPackable()) {
        int index = 0;
        for (int tag; (tag = in.readTag()) != 0; in.skipField(tag)) {
          index += getTagFieldNumber(tag) == field.descriptor.getNumber() ? 1 : 0;
        }
        e.within(index);
      }
      return e.within(field.name);
    } catch (IOException impossible) {
      throw new UncheckedIOException("The earlier fields have passed the scan.", impossible);
    }
  }

  private static InvalidPayloadException malformed() {
    return new InvalidPayloadException("", "the data is malformed, or ends in the middle of a value");
  }
}
