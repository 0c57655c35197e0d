package io.ottla.cli.schemas;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Registry;
import io.ottla.cli.client.Reply;
import io.ottla.cli.schemas.RegistryCopy.Subject;
import io.ottla.cli.schemas.SchemaVersion.VersionKey;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies a registry into the cluster with its ids. Only the subject that is being written is in the mode
 * {@code IMPORT}, so that clients can use the other subjects. Every step is idempotent, and a later run completes an
 * interrupted one.
 */
public final class RegistryImport {
  private static final int NOT_PERMITTED = 42_205;

  private final Registry registry;
  private final RegistryCopy source;
  private final RegistryCopy target;
  private final Purpose purpose;
  private final ImportPlan plan;
  private final Consumer<String> notices;
  private final List<String> problems = new ArrayList<>();
  private final Map<String, ObjectNode> pendingConfigs;
  private final Set<String> finished = new HashSet<>();
  private @Nullable OpenSubject open;

  public enum Purpose {
    /** The source's configs replace the cluster's. Its modes are not copied, because a source is often read-only. */
    MIGRATE,
    /** The source's configs and modes apply only where the cluster has none. */
    RESTORE
  }

  /** The subject that is in the mode {@code IMPORT}, and its own mode afterwards: an empty string for none. */
  private record OpenSubject(String name, String finalMode) {}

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
    this.source = source;
    this.target = new RegistryReader(registry, true).read();
    this.purpose = purpose;
    this.notices = text -> notices.accept(printable(text));
    this.plan = new ImportPlan(source, target, purpose == Purpose.MIGRATE,
        (wanted, existing) -> isSameSchema(registry, wanted, existing));
    this.pendingConfigs = new HashMap<>(plan.configs());
    plan.omissions().forEach(text -> problems.add(printable(text)));
  }

  /** Replaces the control characters of a text that comes from another server. */
  static String printable(String text) {
    return text.replaceAll("\\p{Cc}", "?");
  }

  /** Registries print a schema differently, so the broker compares the source's text with its own. */
  private static boolean isSameSchema(Registry registry, SchemaVersion wanted, SchemaVersion existing) {
    String subject = existing.key().subject();
    Reply reply = registry.write("POST", Registry.subjectPath(subject) + "?deleted=true", wanted.body());
    return reply.status() != 404 && reply.status() != 422
        && SchemaVersion.of(subject, registry.checked(reply), false).body().equals(existing.body());
  }

  /** Returns the changes that {@link #apply} would make if the broker accepted every schema. */
  Result preview() {
    return new Result(plan.additions().size(), plan.deletions().size(),
        plan.configs().size() + (plan.globalConfig().isEmpty() ? 0 : 1), problems);
  }

  /** Writes the changes. A schema that the broker rejects is a problem of the result, and does not end the run. */
  public Result apply() {
    Result result;
    try {
      result = write();
      close();
    } catch (CommandFailure failure) {
      closeAfterFailure();
      throw new CommandFailure(failure.exitCode(), printable(failure.text()), failure.hint());
    }
    String globalMode = source.global().mode();
    if (purpose == Purpose.RESTORE && !globalMode.isEmpty() && target.isEmpty()) {
      setMode(null, globalMode);
    }
    if (!plan.stayDeleted().isEmpty()) {
      notices.accept(plan.stayDeleted().size() + " versions stay soft-deleted in this cluster, such as "
          + plan.stayDeleted().getFirst());
    }
    return result;
  }

  private Result write() {
    Set<VersionKey> rejected = new HashSet<>();
    for (SchemaVersion version : plan.additions()) {
      if (!add(version)) {
        rejected.add(version.key());
      }
    }
    int deleted = 0;
    for (SchemaVersion version : plan.deletions()) {
      if (!rejected.contains(version.key()) && delete(version.key())) {
        deleted++;
      }
    }
    for (String subject : source.subjects().keySet()) {
      Subject existing = target.subjects().get(subject);
      boolean interrupted = existing != null && existing.settings().mode().equals(RegistryCopy.IMPORT);
      if (pendingConfigs.containsKey(subject) || (interrupted && !finished.contains(subject))) {
        open(subject);
      }
    }
    boolean global = !plan.globalConfig().isEmpty() && setConfig(null, plan.globalConfig());
    if (global) {
      notices.accept("changed the global config: " + Json.compact(plan.globalConfig()));
    }
    return new Result(plan.additions().size() - rejected.size(), deleted, plan.configs().size() + (global ? 1 : 0),
        problems);
  }

  private boolean add(SchemaVersion version) {
    String subject = version.key().subject();
    if (!open(subject)) {
      return false;
    }
    Reply reply = registry.write("POST", Registry.subjectPath(subject) + "/versions", version.toImport());
    if (reply.errorCode() == NOT_PERMITTED) {
      // The comparison misses the ids of subjects that the user may not describe, and concurrent registrations.
      throw new CommandFailure(ExitCode.CONFLICT,
          "cannot import " + version.key() + " with id " + version.id() + ": " + reply.errorMessage());
    }
    return accepted(reply, version.key() + " (id " + version.id() + ") was not imported");
  }

  private boolean delete(VersionKey key) {
    if (!open(key.subject())) {
      return false;
    }
    Reply reply = registry.write("DELETE", Registry.subjectPath(key.subject()) + "/versions/" + key.version(), "");
    // The status 404 means that an earlier attempt or another client has deleted the version.
    return reply.status() == 404 || accepted(reply, key + " was not soft-deleted");
  }

  private boolean setConfig(@Nullable String subject, ObjectNode config) {
    return accepted(registry.write("PUT", Registry.settingPath("config", subject), config),
        (subject == null ? "the global config" : "the config of " + subject) + " was not imported");
  }

  /** Returns false and records a problem if the broker rejects the content. Any other error ends the run. */
  private boolean accepted(Reply reply, String problem) {
    if (reply.status() == 400 || reply.status() == 413 || reply.status() == 422) {
      problems.add(printable(problem + ": " + ClusterClient.failure(reply).text()));
      return false;
    }
    registry.checked(reply);
    return true;
  }

  /** Puts a subject into the mode {@code IMPORT} and applies its config. Returns false if its name is invalid. */
  private boolean open(String subject) {
    if (open != null && open.name().equals(subject)) {
      return true;
    }
    close();
    ObjectNode config = pendingConfigs.remove(subject);
    Reply current = registry.read(Registry.settingPath("mode", subject));
    if (current.status() != 404 && !accepted(current, subject + " was not imported")) {
      return false;
    }
    open = new OpenSubject(subject, finalMode(subject, current.ok() ? current.json().path("mode").asText() : ""));
    if (!accepted(requestMode(subject, RegistryCopy.IMPORT), subject + " was not imported")) {
      open = null;
      return false;
    }
    if (config != null) {
      setConfig(subject, config);
    }
    return true;
  }

  /** A subject that is already in the mode {@code IMPORT} was left by an interrupted run. */
  private String finalMode(String subject, String current) {
    boolean interrupted = current.equals(RegistryCopy.IMPORT);
    if (!current.isEmpty() && !interrupted) {
      return current;
    }
    Subject stored = source.subjects().get(subject);
    return purpose == Purpose.RESTORE && stored != null && (interrupted || !target.subjects().containsKey(subject))
        ? stored.settings().mode() : "";
  }

  private void close() {
    OpenSubject subject = open;
    if (subject == null) {
      return;
    }
    if (subject.finalMode().isEmpty()) {
      Reply reply = registry.write("DELETE", Registry.settingPath("mode", subject.name()), "");
      if (reply.status() != 404) {
        registry.checked(reply);
      }
    } else {
      setMode(subject.name(), subject.finalMode());
    }
    finished.add(subject.name());
    open = null;
  }

  private void closeAfterFailure() {
    OpenSubject subject = open;
    try {
      close();
    } catch (CommandFailure failure) {
      if (subject != null && failure.exitCode() != ExitCode.DENIED) {
        notices.accept("subject " + subject.name() + " may stay in the mode IMPORT until you run the command again");
      }
    }
  }

  private void setMode(@Nullable String subject, String mode) {
    registry.checked(requestMode(subject, mode));
  }

  private Reply requestMode(@Nullable String subject, String mode) {
    return registry.write("PUT", Registry.settingPath("mode", subject) + "?force=true",
        Json.object().put("mode", mode));
  }
}
