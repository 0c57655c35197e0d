package io.ottla.broker.registry.format.protobuf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.DescriptorProtos.UninterpretedOption.NamePart;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.internal.parser.OptionElement;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.SchemaText;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Options in source form. Each is an {@code UninterpretedOption} whose {@code aggregate_value} is the printed value,
 * whatever its type. The value is valid both in a .proto file and in Protobuf's text format.
 */
final class SourceOptions {
  static final UninterpretedOption MAP_ENTRY = option("map_entry", false, "true");

  /** An identifier or a number, which is printed without quotes. */
  record Word(String text) {}

  private SourceOptions() {
  }

  static UninterpretedOption option(String name, boolean isExtension, String value) {
    return UninterpretedOption.newBuilder().addName(namePart(name, isExtension)).setAggregateValue(value).build();
  }

  private static NamePart namePart(String name, boolean isExtension) {
    return NamePart.newBuilder().setNamePart(name).setIsExtension(isExtension).build();
  }

  static UninterpretedOption of(OptionElement element) {
    UninterpretedOption.Builder option = UninterpretedOption.newBuilder();
    OptionElement last = element;
    option.addName(namePart(last.getName(), last.isParenthesized()));
    while (last.getValue() instanceof OptionElement next) {
      if (option.getNameCount() == SchemaText.MAX_DEPTH) {
        throw SourceScanner.nestedTooDeeply();
      }
      last = next;
      option.addName(namePart(last.getName(), last.isParenthesized()));
    }
    Object value = switch (last.getKind()) {
      case BOOLEAN, NUMBER, ENUM -> new Word(last.getValue().toString());
      default -> last.getValue();
    };
    return option.setAggregateValue(print(value)).build();
  }

  static String name(UninterpretedOption option) {
    return option.getNameList().stream()
        .map(part -> part.getIsExtension() ? "(" + part.getNamePart() + ")" : part.getNamePart())
        .collect(Collectors.joining("."));
  }

  /** Prints a {@link Word}, a {@code ByteString}, one of Wire's values, or a list or map of them. */
  static String print(Object value) {
    SourceWriter out = new SourceWriter();
    print(value, out);
    return out.text();
  }

  private static void print(Object value, SourceWriter out) {
    switch (value) {
      case Word word -> out.append(word.text());
      case OptionElement.OptionPrimitive primitive -> out.append(primitive.getValue().toString());
      case ByteString bytes -> out.append(quote(bytes));
      case String string -> out.append(quote(bytes(string)));
      case Map<?, ?> members -> out.list("{", members.entrySet(), "}", member -> {
        out.append(member.getKey() + ": ");
        print(member.getValue(), out);
      });
      case List<?> elements -> out.list("[", elements, "]", element -> print(element, out));
      default -> throw new InvalidSchemaException("A member of an option's value has an invalid name.");
    }
  }

  /** Returns the bytes of a string that Wire has read from the output of {@link SourceScanner}. */
  static ByteString bytes(String parsed) {
    return ByteString.copyFrom(parsed, ISO_8859_1);
  }

  /** Returns a number or a bool as .proto text spells it. */
  static String number(Object value) {
    return value.toString().replace("Infinity", "inf").replace("NaN", "nan");
  }

  static String quote(String text) {
    return quote(ByteString.copyFromUtf8(text));
  }

  static String quote(ByteString bytes) {
    if (!bytes.isValidUtf8()) {
      return '"' + TextFormat.escapeBytes(bytes) + '"';
    }
    StringBuilder quoted = new StringBuilder("\"");
    bytes.toStringUtf8().chars().forEach(c -> {
      if (c < ' ' || c == 0x7f || c == '"' || c == '\\') {
        quoted.append(TextFormat.escapeBytes(new byte[] {(byte) c}));
      } else {
        quoted.append((char) c);
      }
    });
    return quoted.append('"').toString();
  }
}
