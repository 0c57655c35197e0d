package io.ottla.broker.registry.format.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.function.BiFunction;

/** Visits the options of every declaration in a file. */
final class OptionWalker {
  private OptionWalker() {
  }

  /** Replaces each options message with the result of {@code rewriter}, which also gets the name of its scope. */
  static void rewrite(FileDescriptorProto.Builder file, BiFunction<String, Message, Message> rewriter) {
    Message rewritten = rewrite(file.build(), file.getPackage(), rewriter);
    file.clear().mergeFrom(rewritten);
  }

  /** Returns the same object if neither the declaration nor any declaration in it has options. */
  @SuppressWarnings("ReferenceEquality")
  private static Message rewrite(Message declaration, String outer, BiFunction<String, Message, Message> rewriter) {
    String scope = switch (declaration) {
      case DescriptorProto message -> Names.declare(outer, message.getName());
      case EnumDescriptorProto type -> Names.declare(outer, type.getName());
      case ServiceDescriptorProto service -> Names.declare(outer, service.getName());
      default -> outer;
    };
    Message.Builder result = null;
    for (FieldDescriptor field : declaration.getDescriptorForType().getFields()) {
      if (field.getType() != FieldDescriptor.Type.MESSAGE) {
        continue;
      }
      if (field.isRepeated()) {
        for (int i = 0; i < declaration.getRepeatedFieldCount(field); i++) {
          Message member = (Message) declaration.getRepeatedField(field, i);
          Message rewritten = rewrite(member, scope, rewriter);
          if (rewritten != member) {
            result = (result == null ? declaration.toBuilder() : result).setRepeatedField(field, i, rewritten);
          }
        }
      } else if (field.getName().equals("options") && declaration.hasField(field)) {
        Message options = rewriter.apply(scope, (Message) declaration.getField(field));
        result = result == null ? declaration.toBuilder() : result;
        result = options.getSerializedSize() == 0 ? result.clearField(field) : result.setField(field, options);
      }
    }
    return result == null ? declaration : result.buildPartial();
  }
}
