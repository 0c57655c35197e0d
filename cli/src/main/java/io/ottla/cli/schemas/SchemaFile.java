package io.ottla.cli.schemas;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Registry;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.TextFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The arguments of the commands that send a schema from a file to a subject. */
final class SchemaFile {
  /** More than the broker's limit of 1 MiB takes in any encoding. */
  private static final int MAX_FILE_BYTES = 5 << 20;
  private static final int INVALID_SCHEMA = 42_201;
  private static final Pattern REFERENCE = Pattern.compile("([^=]+)=(.+?)(?::([1-9][0-9]{0,8}|latest))?");

  @Parameters(index = "0", paramLabel = "SUBJECT", description = "The subject, such as orders-value.")
  private String subject = "";
  @Parameters(index = "1", paramLabel = "FILE", description = "The schema, or - for standard input.")
  private Path file = Path.of("");
  @Option(names = "--type", paramLabel = "avro|protobuf|json",
      description = "The schema's type. Default: avro for .avsc, protobuf for .proto, json for .json.")
  private @Nullable Type type;
  @Option(names = "--reference", paramLabel = "NAME=SUBJECT[:VERSION]",
      description = "A schema that this schema uses; repeatable. NAME is an Avro full name, a Protobuf import path or "
          + "a $ref URL. The default version is the latest.")
  private List<String> references = new ArrayList<>();
  @Option(names = "--normalize", description = "Normalize the schema, so that the order of its properties, options "
      + "or members is not a difference.")
  private boolean normalize;

  enum Type {
    AVRO,
    PROTOBUF,
    JSON
  }

  String subject() {
    return subject;
  }

  /** Returns the query parameter for {@code --normalize}. Without that option, the subject's config applies. */
  String normalization(String separator) {
    return normalize ? separator + "normalize=true" : "";
  }

  /** Reads the file, posts it as a schema body, and returns the successful response. */
  JsonNode post(Console console, Registry registry, String path) {
    Reply reply = registry.write("POST", path, body(console, registry));
    if (reply.errorCode() == INVALID_SCHEMA) {
      // The message can quote the file.
      throw new CommandFailure(ExitCode.FAILED, RegistryImport.printable(ClusterClient.failure(reply).text()),
          type == null && type() == Type.JSON ? "if the file is an Avro schema, add --type avro" : "");
    }
    return registry.checked(reply);
  }

  private ObjectNode body(Console console, Registry registry) {
    // A lone CR does not end a Protobuf comment, which would then hide the rest of the file.
    ObjectNode body = Json.object().put("schemaType", type().name())
        .put("schema", TextFile.read(console, file, MAX_FILE_BYTES, "a schema may have 1 MiB").replace('\r', '\n'));
    for (String text : references) {
      Matcher reference = REFERENCE.matcher(text);
      if (!reference.matches()) {
        throw new CommandFailure(ExitCode.USAGE, "invalid reference: " + text,
            "use NAME=SUBJECT or NAME=SUBJECT:VERSION, such as shop/money.proto=money:1");
      }
      String version = reference.group(3);
      body.withArrayProperty("references").addObject().put("name", reference.group(1))
          .put("subject", reference.group(2))
          .put("version", version == null || version.equals("latest")
              ? registry.get(Registry.subjectPath(reference.group(2)) + "/versions/latest").path("version").asInt()
              : Integer.parseInt(version));
    }
    return body;
  }

  private Type type() {
    if (type != null) {
      return type;
    }
    String name = file.toString().toLowerCase(Locale.ROOT);
    return switch (name.substring(name.lastIndexOf('.') + 1)) {
      case "avsc" -> Type.AVRO;
      case "proto" -> Type.PROTOBUF;
      case "json" -> Type.JSON;
      default -> throw new CommandFailure(ExitCode.USAGE,
          "the type of " + file + " is unknown, because its name does not end with .avsc, .proto or .json",
          "specify --type avro, protobuf or json");
    };
  }
}
