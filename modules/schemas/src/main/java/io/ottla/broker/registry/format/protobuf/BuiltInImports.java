package io.ottla.broker.registry.format.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.JavaFeaturesProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The files that a schema can import without a reference. All of them are part of the broker's jars. */
final class BuiltInImports {
  private static final Pattern COMMON_TYPE = Pattern.compile("google/type/[a-z_]{1,40}\\.proto");

  private static final String META = """
      syntax = "proto3";
      package confluent;
      import "google/protobuf/descriptor.proto";
      message Meta {
        string doc = 1;
        map<string, string> params = 2;
        repeated string tags = 3;
      }
      extend google.protobuf.FileOptions { Meta file_meta = 1088; }
      extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
      extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
      extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
      extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
      """;

  private static final String DECIMAL = """
      syntax = "proto3";
      package confluent.type;
      message Decimal {
        bytes value = 1;
        uint32 precision = 2;
        int32 scale = 3;
      }
      """;

  private BuiltInImports() {
  }

  /** Returns a file of the Protobuf library. A reference cannot replace it, because options depend on its identity. */
  static @Nullable FileDescriptor compiled(String path) {
    return switch (path) {
      case "google/protobuf/any.proto" -> AnyProto.getDescriptor();
      case "google/protobuf/api.proto" -> ApiProto.getDescriptor();
      case "google/protobuf/descriptor.proto" -> DescriptorProtos.getDescriptor();
      case "google/protobuf/duration.proto" -> DurationProto.getDescriptor();
      case "google/protobuf/empty.proto" -> EmptyProto.getDescriptor();
      case "google/protobuf/field_mask.proto" -> FieldMaskProto.getDescriptor();
      case "google/protobuf/java_features.proto" -> JavaFeaturesProto.getDescriptor();
      case "google/protobuf/source_context.proto" -> SourceContextProto.getDescriptor();
      case "google/protobuf/struct.proto" -> StructProto.getDescriptor();
      case "google/protobuf/timestamp.proto" -> TimestampProto.getDescriptor();
      case "google/protobuf/type.proto" -> TypeProto.getDescriptor();
      case "google/protobuf/wrappers.proto" -> WrappersProto.getDescriptor();
      default -> null;
    };
  }

  /** Returns the text of a file that applies unless the schema has a reference with that name. */
  static @Nullable String text(String path) {
    return switch (path) {
      case "confluent/meta.proto" -> META;
      // The Python client's generated code has the plural in its path.
      case "confluent/type/decimal.proto", "confluent/types/decimal.proto" -> DECIMAL;
      default -> COMMON_TYPE.matcher(path).matches() ? resource(path) : null;
    };
  }

  /** The build copies these resources from proto-google-common-protos. */
  private static @Nullable String resource(String path) {
    try (InputStream in = BuiltInImports.class.getResourceAsStream("/" + path)) {
      return in == null ? null : new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
