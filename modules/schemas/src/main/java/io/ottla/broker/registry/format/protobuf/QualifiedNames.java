package io.ottla.broker.registry.format.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;

/**
 * Copies the names that the library has resolved into a file's descriptor, as protoc writes them. The library's own
 * {@code toProto} returns the names as they were written.
 */
final class QualifiedNames {
  private final SchemaWeight weight;

  private QualifiedNames(SchemaWeight weight) {
    this.weight = weight;
  }

  static FileDescriptorProto of(FileDescriptor file, SchemaWeight weight) {
    QualifiedNames names = new QualifiedNames(weight);
    FileDescriptorProto.Builder result = file.toProto().toBuilder();
    file.getMessageTypes().forEach(message -> result.setMessageType(message.getIndex(), names.message(message)));
    file.getExtensions().forEach(field -> result.setExtension(field.getIndex(), names.field(field)));
    file.getServices().forEach(service -> result.setService(service.getIndex(), names.service(service)));
    return result.build();
  }

  private DescriptorProto message(Descriptor message) {
    DescriptorProto.Builder result = message.toProto().toBuilder();
    message.getFields().forEach(field -> result.setField(field.getIndex(), field(field)));
    message.getExtensions().forEach(field -> result.setExtension(field.getIndex(), field(field)));
    message.getNestedTypes().forEach(nested -> result.setNestedType(nested.getIndex(), message(nested)));
    return result.build();
  }

  private FieldDescriptorProto field(FieldDescriptor field) {
    FieldDescriptorProto.Builder result = field.toProto().toBuilder().setType(field.getType().toProto())
        .setJsonName(field.getJsonName());
    JavaType type = field.getJavaType();
    if (type == JavaType.MESSAGE || type == JavaType.ENUM) {
      result.setTypeName(name(type == JavaType.ENUM ? field.getEnumType() : field.getMessageType()));
    }
    if (field.isExtension()) {
      result.setExtendee(name(field.getContainingType()));
    }
    if (field.hasDefaultValue() && (type == JavaType.FLOAT || type == JavaType.DOUBLE)) {
      // protoc rewrites floating-point defaults, so a file and its descriptor can spell them differently.
      result.setDefaultValue(SourceOptions.number(field.getDefaultValue()).replaceFirst("\\.0$", ""));
    }
    return result.build();
  }

  private ServiceDescriptorProto service(ServiceDescriptor service) {
    ServiceDescriptorProto.Builder result = service.toProto().toBuilder();
    service.getMethods().forEach(method -> result.setMethod(method.getIndex(), method.toProto().toBuilder()
        .setInputType(name(method.getInputType())).setOutputType(name(method.getOutputType()))));
    return result.build();
  }

  private String name(GenericDescriptor type) {
    weight.add(3L * type.getFullName().length());
    return "." + type.getFullName();
  }
}
