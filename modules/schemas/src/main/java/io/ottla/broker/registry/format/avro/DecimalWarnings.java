package io.ottla.broker.registry.format.avro;

import io.ottla.broker.registry.format.SchemaText;
import java.util.ArrayList;
import java.util.List;

/** Collects the warnings about a schema's decimals. They become response headers, so only the first few are kept. */
final class DecimalWarnings {
  private static final int MAX_WARNINGS = 4;
  private static final int MAX_NAME_LENGTH = 80;

  private final List<String> texts = new ArrayList<>();
  private int omitted;

  static String describe(AvroType record, String field) {
    return "the field " + SchemaText.shorten(record.name, MAX_NAME_LENGTH) + "."
        + SchemaText.shorten(field, MAX_NAME_LENGTH);
  }

  void ignoredDecimal(String place) {
    if (texts.size() < MAX_WARNINGS) {
      texts.add("The decimal of " + place + " is treated as plain bytes, which are base64 in JSON. A decimal needs the "
          + "'logicalType' decimal inside its type, an integer 'precision' that the type can hold, and an integer "
          + "'scale' from 0 to the precision.");
    } else {
      omitted++;
    }
  }

  List<String> toList() {
    List<String> all = new ArrayList<>(texts);
    if (omitted > 0) {
      all.add("Further warnings about the schema's decimals: " + omitted + ".");
    }
    return List.copyOf(all);
  }
}
