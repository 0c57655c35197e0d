package io.ottla.broker.registry.format.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.SchemaText;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Checks the declared names of a schema's files before the library links them. The library limits neither the memory of
 * full names nor the time to resolve names, and does not check the names of packages and oneofs.
 */
final class NameLimits {
  private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z_]\\w*");
  /** Kafka Connect derives packages such as {@code pg-main.2024.orders}, which protoc rejects. */
  private static final Pattern PACKAGE_PART = Pattern.compile("[\\w-]+");
  private static final Pattern FIRST_PACKAGE_PART = Pattern.compile("[A-Za-z_][\\w-]*");
  /** To resolve a name, the library searches each enclosing scope in each visible file. */
  private static final long MAX_LOOKUPS = 50_000_000;

  private final SchemaWeight weight;
  private long lookups;
  private long visibleFiles;

  NameLimits(SchemaWeight weight) {
    this.weight = weight;
  }

  void check(FileDescriptorProto file, int visibleImports) {
    this.visibleFiles = visibleImports + 1L;
    String scope = "";
    if (!file.getPackage().isEmpty()) {
      String[] parts = file.getPackage().split("\\.", SchemaText.MAX_DEPTH + 1);
      if (parts.length > SchemaText.MAX_DEPTH) {
        throw SourceScanner.nestedTooDeeply();
      }
      for (String part : parts) {
        scope = declare(scope, part, scope.isEmpty() ? FIRST_PACKAGE_PART : PACKAGE_PART);
      }
    }
    check(scope, file.getMessageTypeList(), file.getEnumTypeList(), file.getExtensionList());
    for (ServiceDescriptorProto service : file.getServiceList()) {
      String inner = declare(scope, service.getName());
      service.getMethodList().forEach(method -> declare(inner, method.getName()));
    }
  }

  private void check(String scope, List<DescriptorProto> messages, List<EnumDescriptorProto> enums,
      List<FieldDescriptorProto> extensions) {
    for (DescriptorProto message : messages) {
      String inner = declare(scope, message.getName());
      message.getFieldList().forEach(field -> declare(inner, field.getName()));
      message.getOneofDeclList().forEach(oneof -> declare(inner, oneof.getName()));
      check(inner, message.getNestedTypeList(), message.getEnumTypeList(), message.getExtensionList());
    }
    for (EnumDescriptorProto type : enums) {
      String inner = declare(scope, type.getName());
      type.getValueList().forEach(value -> declare(inner, value.getName()));
    }
    extensions.forEach(extension -> declare(scope, extension.getName()));
  }

  private String declare(String scope, String name) {
    return declare(scope, name, IDENTIFIER);
  }

  private String declare(String scope, String name, Pattern syntax) {
    String fullName = Names.declare(scope, name);
    if (!syntax.matcher(name).matches()) {
      throw new InvalidSchemaException("The name \"" + fullName
          + "\" is invalid. Use letters, digits and underscores, and do not start with a digit.");
    }
    weight.add(2L * fullName.length());
    lookups += visibleFiles * (1 + fullName.chars().filter(c -> c == '.').count());
    if (lookups > MAX_LOOKUPS) {
      throw InvalidSchemaException
          .tooLarge("The schema has too many declarations for its number of imports and its depth of nesting.");
    }
    return fullName;
  }
}
