package io.ottla.cli.schemas;

import io.ottla.cli.client.Registry;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "config",
    description = "Show or change the compatibility settings and the mode of a subject or, without a subject, the "
        + "global ones. The command prints the effective values.",
    footer = {"", "Examples:", "  ottla schemas config",
        "  ottla schemas config orders-value --compatibility full_transitive",
        "  ottla schemas config --mode readonly", "  ottla schemas config orders-value --reset"})
final class ConfigCommand extends RegistryCommand {
  @Parameters(paramLabel = "SUBJECT", arity = "0..1")
  private @Nullable String subject;
  @Option(names = "--compatibility", paramLabel = "LEVEL",
      description = "backward, forward or full, each also with _transitive; or none.")
  private @Nullable Level compatibility;
  @Option(names = "--policy", paramLabel = "strict|lenient",
      description = "With lenient, a JSON Schema may add and remove optional properties.")
  private @Nullable Policy policy;
  @Option(names = "--normalize", paramLabel = "true|false", arity = "1",
      description = "Whether every schema is normalized.")
  private @Nullable Boolean normalize;
  @Option(names = "--mode", paramLabel = "MODE", description = "readwrite, readonly or import.")
  private @Nullable Mode mode;
  @Option(names = "--force", description = "Allow --mode import although there are live versions.")
  private boolean force;
  @Option(names = "--reset", description = "Remove the settings and the mode, so that the defaults apply.")
  private boolean reset;

  enum Level {
    NONE,
    BACKWARD,
    BACKWARD_TRANSITIVE,
    FORWARD,
    FORWARD_TRANSITIVE,
    FULL,
    FULL_TRANSITIVE
  }

  enum Policy {
    STRICT,
    LENIENT
  }

  enum Mode {
    READWRITE,
    READONLY,
    IMPORT
  }

  @Override
  public Integer call() {
    ObjectNode changes = changes();
    if (reset && (mode != null || !changes.isEmpty())) {
      throw new CommandFailure(ExitCode.USAGE, "--reset cannot be combined with new settings");
    }
    if (force && mode != Mode.IMPORT) {
      throw new CommandFailure(ExitCode.USAGE, "--force needs --mode import");
    }
    Registry registry = registry();
    if (reset) {
      remove(registry, "mode");
      remove(registry, "config");
    }
    // The mode READONLY rejects a change of the config, so that mode is left first and entered last.
    if (mode != null && mode != Mode.READONLY) {
      setMode(registry, mode);
    }
    if (!changes.isEmpty()) {
      registry.checked(registry.write("PUT", path("config"), changes));
    }
    if (mode == Mode.READONLY) {
      setMode(registry, Mode.READONLY);
    }
    show(registry);
    return ExitCode.OK;
  }

  private ObjectNode changes() {
    ObjectNode changes = Json.object();
    if (compatibility != null) {
      changes.put("compatibility", compatibility.name());
    }
    if (policy != null) {
      changes.put("compatibilityPolicy", policy.name());
    }
    return normalize == null ? changes : changes.put("normalize", normalize);
  }

  private void setMode(Registry registry, Mode wanted) {
    registry.checked(registry.write("PUT", path("mode") + "?force=" + force, Json.object().put("mode", wanted.name())));
  }

  private void remove(Registry registry, String kind) {
    Reply reply = registry.write("DELETE", path(kind), "");
    if (reply.status() != 404) {
      registry.checked(reply);
    }
  }

  private void show(Registry registry) {
    ObjectNode effective = Json.object().put("compatibilityLevel", "BACKWARD").put("compatibilityPolicy", "STRICT")
        .put("normalize", false);
    override(effective, registry.get("/config"));
    if (subject != null) {
      registry.find(path("config")).ifPresent(own -> override(effective, own));
    }
    effective.set("mode", registry.get(path("mode") + "?defaultToGlobal=true").path("mode"));
    Table table = new Table("COMPATIBILITY", "POLICY", "NORMALIZE", "MODE")
        .row(effective.valueStream().map(JsonNode::asString).toArray());
    print(effective, String.join("\n", table.lines()));
  }

  private static void override(ObjectNode effective, JsonNode config) {
    config.forEachEntry((name, value) -> {
      if (effective.has(name) && !value.isNull()) {
        effective.set(name, value);
      }
    });
  }

  private String path(String kind) {
    return Registry.settingPath(kind, subject);
  }
}
