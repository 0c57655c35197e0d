package io.ottla.broker.registry.format.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PathLayout;
import io.ottla.broker.registry.format.PathRule;
import io.ottla.broker.registry.format.SchemaFormat;
import io.ottla.broker.registry.format.SchemaText;
import io.ottla.broker.registry.format.protobuf.TextPrinter.Entries;
import java.util.Base64;
import java.util.SequencedMap;

/** Parses Protobuf schemas, which are .proto text or a base64 {@code FileDescriptorProto}. */
public final class ProtobufFormat implements SchemaFormat {
  @Override
  public ParsedSchema parse(String text, SequencedMap<String, String> references, boolean strict) {
    return parse(text, references, strict, PathRule.COMPILED);
  }

  @Override
  public ParsedSchema parse(String text, SequencedMap<String, String> references, boolean strict, PathRule rule) {
    String given = SchemaText.checked(text);
    Entries entries = rule == PathRule.COMPILED ? Entries.AS_MAPS : Entries.AS_MESSAGES;
    boolean isDescriptor = DescriptorParser.isDescriptor(given);
    String canonical = isDescriptor ? TextPrinter.print(DescriptorParser.parse(given, references), entries) : given;
    SchemaWeight weight = new SchemaWeight();
    FileDescriptorProto source = TextParser.parse(canonical, weight);
    PathRule order = isDescriptor ? PathRule.STORED : rule;
    String printed = TextPrinter.print(arrange(source, order), entries);
    PathLayout layout = layout(source, order, printed);
    if (!printed.equals(canonical)) {
      // The registry stores only the canonical text, so that text must determine the result on every broker.
      weight = new SchemaWeight();
      source = TextParser.parse(printed, weight);
      canonical = TextPrinter.print(source, entries);
    }
    FileDescriptor file = Linker.link(source, references, weight, strict);
    String serialized = Base64.getEncoder()
        .encodeToString(new OptionInterpreter(file, weight).descriptor(strict).toByteArray());
    return new ProtobufSchema(file, canonical, serialized, weight.bytes(), layout, entries);
  }

  /** Orders the nested types so that their indexes are those that the sender of the text uses. */
  private static FileDescriptorProto arrange(FileDescriptorProto source, PathRule rule) {
    return switch (rule) {
      case COMPILED, STORED -> source;
      case AS_DESCRIPTOR -> NestedTypes.declareEntries(source);
      case DECLARED -> NestedTypes.moveLast(source, NestedTypes::isGeneratedEntry);
      case DECLARED_WITHOUT_ENTRIES -> NestedTypes.moveLast(source, NestedTypes::isEntry);
    };
  }

  private static PathLayout layout(FileDescriptorProto source, PathRule rule, String printed) {
    String compiled = NestedTypes.displaceMessages(source, NestedTypes::isEntry)
        ? TextPrinter.print(source, Entries.AS_MAPS) : printed;
    String paths = NestedTypes.paths(arrange(source, rule));
    return new PathLayout(paths, NestedTypes.paths(source),
        rule == PathRule.AS_DESCRIPTOR ? NestedTypes.paths(arrange(source, PathRule.DECLARED)) : paths,
        NestedTypes.displaceMessages(source, NestedTypes::isGeneratedEntry),
        compiled.equals(printed) ? null : compiled);
  }
}
