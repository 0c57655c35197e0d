package io.ottla.broker.registry.format.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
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
    SchemaWeight weight = new SchemaWeight();
    FileDescriptorProto.Builder file = decode(base64, weight).toBuilder().clearSourceCodeInfo();
    if (!Set.of("", "proto2", "proto3").contains(file.getSyntax()) || file.hasEdition()) {
      throw new InvalidSchemaException("The descriptor has the syntax \"" + file.getSyntax()
          + "\". Editions are not supported; use proto2 or proto3.");
    }
    OptionWalker.rewrite(file, (_, options) -> OptionInterpreter.withUninterpreted(options, List.of()));
    file.getMessageTypeBuilderList().forEach(DescriptorParser::leaveTypesToLinker);
    file.getExtensionBuilderList().forEach(DescriptorParser::leaveTypeToLinker);
    FileDescriptorProto source = file.build();
    file.clear(); // The builders of all fields would otherwise stay in memory.
    return new OptionInterpreter(Linker.link(source, references, weight, false), weight).source();
  }

  private static void leaveTypesToLinker(DescriptorProto.Builder message) {
    message.getFieldBuilderList().forEach(DescriptorParser::leaveTypeToLinker);
    message.getExtensionBuilderList().forEach(DescriptorParser::leaveTypeToLinker);
    message.getNestedTypeBuilderList().forEach(DescriptorParser::leaveTypesToLinker);
  }

  /** The library rejects an empty type name, and an enum field that is marked as a message. */
  private static void leaveTypeToLinker(FieldDescriptorProto.Builder field) {
    if (field.getTypeName().isEmpty() && field.hasType()) {
      field.clearTypeName();
    } else if (field.getType() != FieldDescriptorProto.Type.TYPE_GROUP) {
      field.clearType();
    }
  }

  private static FileDescriptorProto decode(String base64, SchemaWeight weight) {
    FileDescriptorProto file;
    try {
      byte[] bytes = Base64.getMimeDecoder().decode(base64.strip());
      weigh(CodedInputStream.newInstance(bytes), FileDescriptorProto.getDescriptor(), 0, weight);
      CodedInputStream in = CodedInputStream.newInstance(bytes);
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

  /** Charges for the objects before the library creates them, because two bytes can encode a message. */
  private static void weigh(CodedInputStream in, Descriptor type, int depth, SchemaWeight weight) throws IOException {
    if (depth > MAX_RECURSION) {
      throw SourceScanner.nestedTooDeeply();
    }
    while (!in.isAtEnd()) {
      int start = in.getTotalBytesRead();
      int tag = in.readTag();
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      boolean isDelimited = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
      if (field != null && isDelimited && field.isPackable()) {
        in.skipField(tag);
      } else if (field != null && isDelimited && field.getType() == FieldDescriptor.Type.MESSAGE) {
        boolean isDeclaration = field.getMessageType().findFieldByName("name") != null;
        weight.add(isDeclaration ? SchemaWeight.DECLARATION : SchemaWeight.DECLARATION / 2);
        int outer = in.pushLimit(in.readRawVarint32());
        weigh(in, field.getMessageType(), depth + 1, weight);
        in.popLimit(outer);
      } else {
        in.skipField(tag);
        if (field == null || WireFormat.getTagWireType(tag) != field.getLiteType().getWireType()) {
          // Custom options are among the unknown fields, and any two of their bytes can become a message.
          weight.add(2L * SchemaWeight.ELEMENT * (in.getTotalBytesRead() - start));
        } else if (field.isRepeated()) {
          weight.add(SchemaWeight.ELEMENT);
        }
      }
    }
  }

  private static InvalidSchemaException notADescriptor() {
    return new InvalidSchemaException("The schema is neither .proto text nor a base64 FileDescriptorProto.");
  }
}
