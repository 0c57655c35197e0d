package io.ottla.broker.registry.format.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.SchemaText;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Converts a base64 {@code FileDescriptorProto}, which most clients other than Java's send, to source form. */
final class DescriptorParser {
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/=\\r\\n]+");
  /** The fields and options of the innermost message are nested further. */
  private static final int MAX_RECURSION = SchemaText.MAX_DEPTH + 10;

  private DescriptorParser() {
  }

  /** Every declaration in .proto text has a character that base64 lacks. */
  static boolean isDescriptor(String text) {
    return BASE64.matcher(text.strip()).matches();
  }

  static FileDescriptorProto parse(String base64, Map<String, String> references) {
    FileDescriptorProto.Builder file = decode(base64).toBuilder().clearSourceCodeInfo();
    if (!Set.of("", "proto2", "proto3").contains(file.getSyntax()) || file.hasEdition()) {
      throw new InvalidSchemaException("The descriptor has the syntax \"" + file.getSyntax()
          + "\". Editions are not supported; use proto2 or proto3.");
    }
    OptionWalker.rewrite(file, (_, options) -> OptionInterpreter.withUninterpreted(options, List.of()));
    return new OptionInterpreter(Linker.link(file.buildPartial(), references, new SchemaWeight(), false)).source();
  }

  private static FileDescriptorProto decode(String base64) {
    FileDescriptorProto file;
    try {
      CodedInputStream in = CodedInputStream.newInstance(Base64.getMimeDecoder().decode(base64.strip()));
      in.setRecursionLimit(MAX_RECURSION);
      file = FileDescriptorProto.parseFrom(in);
    } catch (IOException | IllegalArgumentException e) {
      throw String.valueOf(e.getMessage()).contains("levels of nesting") ? SourceScanner.nestedTooDeeply()
          : notADescriptor();
    }
    if (file.getAllFields().isEmpty()) {
      throw notADescriptor();
    }
    return file;
  }

  private static InvalidSchemaException notADescriptor() {
    return new InvalidSchemaException("The schema is neither .proto text nor a base64 FileDescriptorProto.");
  }
}
