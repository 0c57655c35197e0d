package io.ottla.cli.schemas;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Registry;
import io.ottla.cli.client.Reply;
import io.ottla.cli.schemas.SchemaVersion.VersionKey;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.databind.node.ObjectNode;

/**
 * Copies a registry into the cluster with its ids. It needs no change of a mode, so clients can use the registry
 * meanwhile. Every step is idempotent, and a later run completes an interrupted one.
 */
public final class RegistryImport {
  private static final int NOT_PERMITTED = 42_205;
  private static final int VERSION_IN_USE = 42_206;
  /** Overrides the subject's config, which would otherwise change the text that belongs to an id. */
  private static final String AS_IS = "&normalize=false";

  private final Registry registry;
  private final RegistryCopy target;
  private final String origin;
  private final ImportPlan plan;
  private final Consumer<String> notices;
  private final List<String> problems;

  public enum Purpose {
    /** The source's configs replace the cluster's. Its modes are not copied, because a source is often read-only. */
    MIGRATE,
    /** The cluster's subjects keep their configs. The global config and the modes apply where the cluster has none. */
    RESTORE
  }

  /**
   * The changes of a run.
   *
   * @param problems a description of each part of the source that was not copied
   */
  public record Result(int imported, int deleted, int configs, List<String> problems) {}

  /**
   * Compares the registries, without changing anything.
   *
   * @throws CommandFailure if an id or a version belongs to another schema in the cluster
   */
  public RegistryImport(Registry registry, RegistryCopy source, Purpose purpose, Consumer<String> notices) {
    this.registry = registry;
    this.target = RegistryCopy.of(registry.get(Registry.EXPORT));
    this.notices = notices;
    this.origin = source.fromOttla() ? "OTTLA" : "OTHER";
    this.plan = new ImportPlan(source, target, purpose,
        (wanted, existing) -> isSameSchema(registry, wanted.body().deepCopy().put("origin", origin), existing));
    this.problems = new ArrayList<>(plan.omissions());
  }

  /** Returns the cluster's registry as it was before the import. */
  public RegistryCopy target() {
    return target;
  }

  /** Replaces the control characters of a text that comes from another server. */
  static String printable(String text) {
    return text.replaceAll("\\p{Cc}", "?");
  }

  /** Registries print a schema differently, so the broker compares the source's text with its own. */
  private static boolean isSameSchema(Registry registry, ObjectNode wanted, SchemaVersion existing) {
    String subject = existing.key().subject();
    Reply reply = registry.write("POST", Registry.subjectPath(subject) + "?deleted=true" + AS_IS, wanted);
    return reply.status() != 404 && reply.status() != 422
        && SchemaVersion.of(subject, registry.checked(reply), false).body().equals(existing.body());
  }

  /** Returns the changes that {@link #apply} would make if the broker accepted every schema. */
  Result preview() {
    long deleted = plan.deletions().size() + plan.additions().stream().filter(SchemaVersion::deleted).count();
    return new Result(plan.additions().size(), (int) deleted, plan.configs().size(), problems);
  }

  /** Writes the changes. A schema that the broker rejects is a problem of the result, and does not end the run. */
  public Result apply() {
    // This comes first, so that a concurrent registration cannot take an id that is still to be imported.
    plan.nextId().ifPresent(id -> accepted(registry.write("PUT", "/schemas/next-id", Json.object().put("nextId", id)),
        "the next id was not raised to " + id));
    // A restore leaves the config of an existing subject alone, so the config must precede the subject's versions.
    int configs = count(plan.configs().entrySet(), one -> setConfig(one.getKey(), one.getValue()));
    int deleted = count(plan.deletions(), version -> delete(version.key()));
    int imported = 0;
    for (SchemaVersion version : plan.additions()) {
      if (add(version)) {
        imported++;
        // An import may refer to a deleted version, but a version with a live referrer cannot be deleted.
        deleted += version.deleted() && delete(version.key()) ? 1 : 0;
      }
    }
    plan.modes().forEach(this::setMode);
    if (!plan.stayDeleted().isEmpty()) {
      notices.accept(printable(plan.stayDeleted().size() + " versions stay soft-deleted in this cluster, such as "
          + plan.stayDeleted().getFirst()));
    }
    return new Result(imported, deleted, configs, problems);
  }

  private static <T> int count(Collection<T> changes, Predicate<T> write) {
    int accepted = 0;
    for (T change : changes) {
      accepted += write.test(change) ? 1 : 0;
    }
    return accepted;
  }

  private boolean add(SchemaVersion version) {
    String path = Registry.subjectPath(version.key().subject()) + "/versions?force=true" + AS_IS;
    ObjectNode body = version.toImport();
    if (body.path("schemaType").asString().equals("PROTOBUF")) {
      body.put("origin", origin);
    }
    return accepted(registry.write("POST", path, body),
        version.key() + " (id " + version.id() + ") was not imported");
  }

  private boolean delete(VersionKey key) {
    String path = Registry.subjectPath(key.subject()) + "/versions/" + key.version();
    Reply reply = registry.write("DELETE", path, "");
    if (reply.errorCode() == VERSION_IN_USE) {
      // The source has deleted the version, even if it encodes a topic's keys. Brokers of 0.4.0 do not know `force`.
      reply = registry.write("DELETE", path + "?force=true", "");
    }
    // The status 404 means that an earlier attempt or another client has deleted the version.
    return reply.status() == 404 || accepted(reply, key + " was not soft-deleted");
  }

  private boolean setConfig(String scope, ObjectNode config) {
    return set("config", scope, "", config);
  }

  private void setMode(String scope, String mode) {
    set("mode", scope, "?force=true", Json.object().put("mode", mode));
  }

  private boolean set(String kind, String scope, String query, ObjectNode setting) {
    boolean global = scope.equals(ImportPlan.GLOBAL);
    boolean set = accepted(registry.write("PUT", Registry.settingPath(kind, global ? null : scope) + query, setting),
        "the " + kind + " of " + ImportPlan.describe(scope) + " was not imported");
    if (set && global) {
      notices.accept("changed the global " + kind + ": " + Json.compact(setting));
    }
    return set;
  }

  /** Returns false and records a problem if the broker rejects the content. Any other error ends the run. */
  private boolean accepted(Reply reply, String problem) {
    if (reply.ok()) {
      return true;
    }
    CommandFailure failure = ClusterClient.failure(reply);
    String text = problem + ": " + failure.text();
    // The mode is READONLY, or the id belongs to a schema that is new or that the user may not read.
    if (reply.errorCode() == NOT_PERMITTED) {
      throw new CommandFailure(ExitCode.CONFLICT, printable(text));
    }
    if (reply.status() != 400 && reply.status() != 413 && reply.status() != 422) {
      throw new CommandFailure(failure.exitCode(), printable(text), "run the command again to continue");
    }
    problems.add(text);
    return false;
  }
}
