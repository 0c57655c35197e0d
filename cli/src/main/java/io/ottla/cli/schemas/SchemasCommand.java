package io.ottla.cli.schemas;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Registry;
import io.ottla.cli.client.Reply;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Confirmation;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "schemas", description = "Manage the Avro, Protobuf and JSON schemas in the schema registry.",
    subcommands = {SchemasCommand.ListSubjects.class, SchemasCommand.Get.class, SchemasCommand.Register.class,
        SchemasCommand.Check.class, SchemasCommand.Delete.class, ConfigCommand.class, ImportCommand.class},
    footer = {"", "Examples:", "  ottla schemas register orders-value order.avsc",
        "  ottla topics create orders --config value.schema.validation=full", "  ottla schemas list"})
public final class SchemasCommand extends CommandGroup {
  @Command(name = "list", description = "List the subjects with their latest versions, or the versions of a subject.",
      footer = {"", "Examples:", "  ottla schemas list", "  ottla schemas list orders-value --deleted"})
  static final class ListSubjects extends RegistryCommand {
    @Parameters(paramLabel = "SUBJECT", arity = "0..1")
    private @Nullable String subject;
    @Option(names = "--deleted", description = "Include soft-deleted subjects and versions.")
    private boolean deleted;

    @Override
    public Integer call() {
      ArrayNode result = Json.array();
      Table table = new Table("SUBJECT", "VERSION", "ID", "TYPE", "STATE");
      for (JsonNode version : subject == null ? latestVersions() : versionsOf(subject)) {
        String name = version.path("subject").asString();
        String type = version.path("schemaType").asString("AVRO");
        table.row(name, version.path("version"), version.path("id"), type, isDeleted(version) ? "deleted" : "live");
        result.addObject().put("subject", name).put("version", version.path("version").asInt())
            .put("id", version.path("id").asInt()).put("schemaType", type).put("deleted", isDeleted(version));
      }
      print(result, String.join("\n", table.lines()));
      return ExitCode.OK;
    }

    /** Returns each subject's latest live version or, if it has none, its latest soft-deleted version. */
    private Collection<JsonNode> latestVersions() {
      Map<String, JsonNode> latest = new LinkedHashMap<>();
      for (JsonNode version : registry().get(deleted ? "/schemas?deleted=true" : "/schemas?latestOnly=true")) {
        latest.merge(version.path("subject").asString(), version,
            (earlier, later) -> isDeleted(later) && !isDeleted(earlier) ? earlier : later);
      }
      return latest.values();
    }

    private List<JsonNode> versionsOf(String name) {
      List<JsonNode> versions = registry()
          .get("/schemas?deleted=" + deleted + "&subjectPrefix=" + ClusterClient.segment(name)).valueStream()
          .filter(version -> version.path("subject").asString().equals(name)).toList();
      if (versions.isEmpty()) {
        throw new CommandFailure(ExitCode.NOT_FOUND, "subject " + name + " does not exist",
            "`ottla schemas list --deleted` shows the subjects");
      }
      return versions;
    }

    private static boolean isDeleted(JsonNode version) {
      return version.path("deleted").asBoolean();
    }
  }

  @Command(name = "get", description = "Print a schema. With --json, the result also has its id and references.",
      footer = {"", "Examples:", "  ottla schemas get orders-value", "  ottla schemas get orders-value --version 2",
          "  ottla schemas get --id 7 --json"})
  static final class Get extends RegistryCommand {
    @Parameters(paramLabel = "SUBJECT", arity = "0..1")
    private @Nullable String subject;
    @Option(names = "--version", paramLabel = "N", description = "The subject's version. Default: latest.")
    private @Nullable String version;
    @Option(names = "--id", paramLabel = "ID", description = "Print the schema with this id, instead of a subject's.")
    private @Nullable Integer id;
    @Option(names = "--deleted", description = "Also find a soft-deleted version.")
    private boolean deleted;

    @Override
    public Integer call() {
      if ((subject == null) == (id == null) || (id != null && version != null)) {
        throw new CommandFailure(ExitCode.USAGE, "specify either a subject with an optional --version, or --id");
      }
      String path = subject == null ? "/schemas/ids/" + id
          : Registry.subjectPath(subject) + versionPath(version == null ? "latest" : version) + "?deleted=" + deleted;
      JsonNode schema = registry().get(path);
      print(schema, schema.path("schema").asString().stripTrailing());
      return ExitCode.OK;
    }
  }

  @Command(name = "register",
      description = "Register a schema as the next version of a subject. If the subject already has the schema, "
          + "nothing changes. If the schema is incompatible, the command exits with code 4.",
      footer = {"", "Examples:", "  ottla schemas register orders-value order.avsc",
          "  ottla schemas register orders-value order.proto --reference shop/money.proto=money:1"})
  static final class Register extends RegistryCommand {
    @Mixin
    private SchemaFile schema = new SchemaFile();

    @Override
    public Integer call() {
      JsonNode registered = schema.post(console(), registry(),
          Registry.subjectPath(schema.subject()) + "/versions" + schema.normalization("?"));
      ObjectNode result = Json.object().put("subject", schema.subject())
          .put("version", registered.path("version").asInt()).put("id", registered.path("id").asInt())
          .put("guid", registered.path("guid").asString());
      print(result, schema.subject() + ": version " + result.path("version") + ", id " + result.path("id"));
      return ExitCode.OK;
    }
  }

  @Command(name = "check",
      description = "Check whether a subject would accept a schema, without registering it. If the schema is "
          + "incompatible, the command prints the reasons and exits with code 4.",
      footer = {"", "Examples:", "  ottla schemas check orders-value order.avsc",
          "  ottla schemas check orders-value order.avsc --version 1"})
  static final class Check extends RegistryCommand {
    @Mixin
    private SchemaFile schema = new SchemaFile();
    @Option(names = "--version", paramLabel = "N", description = "Compare the schema only with this version.")
    private @Nullable String version;

    @Override
    public Integer call() {
      String path = "/compatibility" + Registry.subjectPath(schema.subject())
          + (version == null ? "/versions" : versionPath(version)) + "?verbose=true" + schema.normalization("&");
      JsonNode result = schema.post(console(), registry(), path);
      boolean compatible = result.path("is_compatible").asBoolean();
      print(result, (compatible ? "compatible with " : "incompatible with ") + schema.subject()
          + result.path("messages").valueStream().map(one -> "\n  " + RegistryImport.printable(one.asString()))
              .collect(Collectors.joining()));
      return compatible ? ExitCode.OK : ExitCode.CONFLICT;
    }
  }

  @Command(name = "delete",
      description = "Soft-delete a subject or one version. Its records can still be decoded, but a typed topic no "
          + "longer accepts them.",
      footer = {"", "Examples:", "  ottla schemas delete orders-value --version 2",
          "  ottla schemas delete orders-value --version 2 --permanent --yes"})
  static final class Delete extends RegistryCommand {
    private static final Set<Integer> NOT_SOFT_DELETED = Set.of(40_405, 40_407);

    @Parameters(paramLabel = "SUBJECT")
    private String subject = "";
    @Option(names = "--version", paramLabel = "N", description = "Delete only this version: a number or latest.")
    private @Nullable String version;
    @Option(names = "--permanent",
        description = "Remove a soft-deleted subject or version. Its records can then no longer be decoded.")
    private boolean permanent;
    @Option(names = {"-y", "--yes"}, description = "Do not ask for confirmation of --permanent.")
    private boolean yes;

    @Override
    public Integer call() {
      String path = Registry.subjectPath(subject) + (version == null ? "" : versionPath(version));
      if (permanent && !yes) {
        Confirmation.require(console(), subject, "cannot delete from " + subject + " permanently",
            "Records that were written with a removed schema can no longer be decoded.");
      }
      Registry registry = registry();
      Reply reply = registry.write("DELETE", path + "?permanent=" + permanent, "");
      if (NOT_SOFT_DELETED.contains(reply.errorCode())) {
        throw new CommandFailure(ExitCode.CONFLICT, reply.errorMessage(), "first run the command without --permanent");
      }
      JsonNode deleted = registry.checked(reply);
      JsonNode versions = deleted.isArray() ? deleted : Json.array().add(deleted);
      print(Json.object().put("subject", subject).put("permanent", permanent).set("versions", versions),
          (permanent ? "permanently deleted" : "soft-deleted") + (versions.size() == 1 ? " version " : " versions ")
              + versions.valueStream().map(JsonNode::asString).collect(Collectors.joining(", ")) + " of " + subject);
      return ExitCode.OK;
    }
  }
}
