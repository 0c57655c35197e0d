package io.ottla.broker.registry.format.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.SchemaFormat;
import io.ottla.broker.registry.format.SchemaText;
import java.util.Base64;
import java.util.SequencedMap;

/** Parses Protobuf schemas, which are .proto text or a base64 {@code FileDescriptorProto}. */
public final class ProtobufFormat implements SchemaFormat {
  @Override
  public ParsedSchema parse(String text, SequencedMap<String, String> references, boolean strict) {
    String given = SchemaText.checked(text);
    String canonical = DescriptorParser.isDescriptor(given)
        ? TextPrinter.print(DescriptorParser.parse(given, references))
        : given;
    SchemaWeight weight = new SchemaWeight();
    FileDescriptorProto source = TextParser.parse(canonical, weight);
    String printed = TextPrinter.print(source);
    if (!printed.equals(canonical)) {
      // The registry stores only the canonical text, so that text must determine the result on every broker.
      weight = new SchemaWeight();
      source = TextParser.parse(printed, weight);
      canonical = TextPrinter.print(source);
    }
    FileDescriptor file = Linker.link(source, references, weight, strict);
    String serialized = Base64.getEncoder()
        .encodeToString(new OptionInterpreter(file, weight).descriptor(strict).toByteArray());
    return new ProtobufSchema(file, canonical, serialized, weight.bytes());
  }
}
