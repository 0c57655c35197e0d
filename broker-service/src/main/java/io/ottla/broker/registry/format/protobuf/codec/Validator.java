package io.ottla.broker.registry.format.protobuf.codec;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.BYTES;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.GROUP;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.MESSAGE;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.STRING;

import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.PayloadBudget;

/**
 * Checks a payload in one pass, without building a message. A record's id names the schema that wrote it, so an unknown
 * field is an error: JSON consumers would never see its data, and almost any bytes would pass as unknown fields.
 */
final class Validator {
  private static final boolean[] NO_REQUIRED_FIELDS = {};

  private final WireReader in;
  private final PayloadBudget budget;

  private Validator(WireReader in, PayloadBudget budget) {
    this.in = in;
    this.budget = budget;
  }

  static void validate(MessageType type, WireReader in, PayloadBudget budget) {
    budget.spend(1 + (in.limit - in.position) / 8);
    new Validator(in, budget).message(type, WireReader.NO_GROUP, 1, false);
  }

  private void message(MessageType type, int group, int depth, boolean isMapEntry) {
    MessageType.checkDepth(depth);
    boolean[] present = NO_REQUIRED_FIELDS;
    if (!type.requiredFields.isEmpty()) {
      budget.spend(1 + type.requiredFields.size() / 8);
      present = new boolean[type.requiredFields.size()];
    }
    int start = in.position;
    for (int tagStart = start, tag; (tag = in.nextTag(group)) != 0; tagStart = in.position) {
      Field field = type.field(tag >>> 3);
      if (field == null) {
        unknownField(type, tag, depth);
        continue;
      }
      try {
        value(field, tag, depth);
      } catch (InvalidPayloadException e) {
        WireReader earlier = new WireReader(in.data, start, tagStart);
        throw isMapEntry ? withinEntry(e, type, field, earlier) : withinField(e, field, earlier);
      }
      if (field.requiredIndex >= 0) {
        present[field.requiredIndex] = true;
      }
    }
    for (int i = 0; i < present.length; i++) {
      if (!present[i]) {
        throw type.requiredFields.get(i).missing();
      }
    }
  }

  private void unknownField(MessageType type, int tag, int depth) {
    if (!type.descriptor.isExtensionNumber(tag >>> 3)) {
      throw new InvalidPayloadException("",
          "the message " + type.fullName() + " has no field with the number " + (tag >>> 3));
    }
    in.skip(tag, depth);
  }

  private void value(Field field, int tag, int depth) {
    if (field.isPackedList(tag)) {
      int outer = enterValue();
      while (in.position < in.limit) {
        number(field);
      }
      in.limit = outer;
    } else if (field.type == STRING || field.type == BYTES) {
      int end = in.endOfValue();
      if (field.type == STRING) {
        in.checkUtf8(end);
      }
      in.position = end;
    } else if (field.type == MESSAGE) {
      int outer = enterValue();
      message(field.message(), WireReader.NO_GROUP, depth + 1, field.map);
      in.limit = outer;
    } else if (field.type == GROUP) {
      message(field.message(), field.number, depth + 1, false);
    } else {
      number(field);
    }
  }

  /** Limits the reader to a length-delimited value, and returns the previous limit. */
  private int enterValue() {
    int outer = in.limit;
    in.limit = in.endOfValue();
    return outer;
  }

  private void number(Field field) {
    long bits = in.bits(field.wireType);
    if (field.closedEnum) {
      field.checkEnumNumber((int) bits);
    }
  }

  /** Adds the field and the element's index, which it finds by reading the message's earlier fields again. */
  private static InvalidPayloadException withinField(InvalidPayloadException e, Field field, WireReader earlier) {
    if (field.repeated && !field.map && !field.packable) {
      int index = 0;
      for (int tag; (tag = earlier.nextTag(WireReader.NO_GROUP)) != 0; earlier.skip(tag, 0)) {
        index += tag >>> 3 == field.number ? 1 : 0;
      }
      e.within(index);
    }
    return e.within(field.name);
  }

  /** Adds the key of a map's entry, if it precedes the invalid value. */
  private static InvalidPayloadException withinEntry(InvalidPayloadException e, MessageType entry, Field field,
      WireReader earlier) {
    boolean keyIsKnown = field.number == 2 && earlier.nextTag(WireReader.NO_GROUP) >>> 3 == 1;
    return keyIsKnown ? e.within(earlier.text(entry.fields[0])) : e;
  }
}
