package io.ottla.cli.mirrors;

import static io.ottla.cli.mirrors.MirrorReport.text;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Mirrors;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "import-acls", description = "Atomically add the source's ACLs to this cluster.",
    footer = {"", "Examples:", "  ottla mirrors import-acls move --dry-run", "  ottla mirrors import-acls move", "",
        "Run it before you select topics, and before you block writes in the source with a deny ACL. It removes no "
            + "ACL, and copies no users or passwords. If this cluster does not support an ACL, the command reports it "
            + "and exits with code 8. If such an ACL is a denial, the command adds nothing, because the other ACLs "
            + "could grant what the source denies.",
        "", "With allow.everyone.if.no.acl.found, the first ACL on * or on the cluster ends the access of all clients "
            + "that have no ACLs. The command then adds nothing and exits with code 4, unless you accept that."})
final class ImportAclsCommand extends MirrorCommand {
  private static final List<String> FIELDS =
      List.of("principal", "permission", "operation", "resource_type", "resource_name", "pattern_type", "host");

  @Option(names = "--dry-run", description = "Show the ACLs that the command would add, and change nothing.")
  private boolean dryRun;
  @Option(names = "--accept-lockout",
      description = "Add the ACLs even if clients that rely on allow.everyone.if.no.acl.found lose their access.")
  private boolean acceptLockout;

  @Override
  public Integer call() {
    ClusterClient client = client();
    JsonNode response = new Mirrors(client).sourceAcls(name);
    JsonNode source = response.path("acls");
    if (!source.isArray()) {
      throw new CommandFailure(ExitCode.FAILED, "the broker's response lacks the ACLs of the source");
    }
    Set<ObjectNode> present =
        client.list("/acls").valueStream().map(ImportAclsCommand::fields).collect(Collectors.toSet());
    ArrayNode added = Json.array();
    ArrayNode unsupported = Json.array();
    int existing = 0;
    for (ObjectNode acl : source.valueStream().map(ImportAclsCommand::fields).distinct().toList()) {
      Optional<String> problem = AclSupport.problem(acl);
      if (present.contains(acl)) {
        existing++;
      } else if (problem.isPresent()) {
        unsupported.add(acl.put("reason", problem.get()));
      } else {
        added.add(acl);
      }
    }
    unsupported.forEach(acl -> console().printErr("unsupported ACL: "
        + String.join(" ", cells(acl)) + ": " + acl.path("reason").asString()));
    boolean blocked = unsupported.valueStream().anyMatch(AclSupport::mayDeny);
    if (blocked) {
      added.removeAll();
      console().printErr("no ACL is added, because without an unsupported denial the other ACLs could grant what the "
          + "source denies; replace that denial in the source, or add the ACLs with `ottla acls add`");
    }
    if (response.path("local_allows_everyone").asBoolean() && !acceptLockout) {
      requireNoLockout(added, present);
    }
    if (!dryRun && !added.isEmpty()) {
      Mirrors.checked(client.write("POST", client.cluster() + "/acls:batch", Json.object().set("data", added)));
    }
    if (!json && !added.isEmpty()) {
      Table table = new Table("PRINCIPAL", "PERMISSION", "OPERATION", "RESOURCE", "NAME", "PATTERN", "HOST");
      added.forEach(acl -> table.row(cells(acl).toArray()));
      table.printTo(console());
    }
    ObjectNode result = Json.object().put("dry_run", dryRun).put("blocked", blocked).put("existing", existing);
    result.set("added", added);
    result.set("unsupported", unsupported);
    print(result, (dryRun ? "would add " : "added ") + console().count(added.size(), "ACL") + "; " + existing
        + " already present, " + unsupported.size() + " unsupported");
    return unsupported.isEmpty() ? ExitCode.OK : ExitCode.PARTLY_DONE;
  }

  /** An ACL that names a topic, a group or a prefix protects it on purpose, and has the same effect in the source. */
  private static void requireNoLockout(ArrayNode added, Set<ObjectNode> present) {
    Set<String> unaffected = Stream.concat(present.stream(), added.valueStream().filter(ImportAclsCommand::allowsAll))
        .filter(ImportAclsCommand::coversType).map(acl -> acl.path("resource_type").asString())
        .collect(Collectors.toSet());
    List<String> closing = added.valueStream()
        .filter(acl -> coversType(acl) && !unaffected.contains(acl.path("resource_type").asString()))
        .map(acl -> String.join(" ", cells(acl))).toList();
    if (!closing.isEmpty()) {
      throw new CommandFailure(ExitCode.CONFLICT, "no ACL was added: this cluster has allow.everyone.if.no.acl.found, "
          + "and the ACL '" + closing.getFirst() + "'"
          + (closing.size() > 1 ? " and " + (closing.size() - 1) + " more" : "")
          + " would lock out the clients that have no ACLs",
          "give these clients their ACLs, and repeat the command with --accept-lockout");
    }
  }

  private static boolean coversType(JsonNode acl) {
    return acl.path("resource_name").asString().equals("*") || acl.path("resource_type").asString().equals("CLUSTER");
  }

  private static boolean allowsAll(JsonNode acl) {
    return !AclSupport.mayDeny(acl) && acl.path("principal").asString().equals("User:*")
        && acl.path("operation").asString().equals("ALL") && acl.path("host").asString().equals("*");
  }

  private static ObjectNode fields(JsonNode acl) {
    ObjectNode fields = Json.object();
    FIELDS.forEach(field -> fields.set(field, acl.get(field)));
    return fields;
  }

  private static List<String> cells(JsonNode acl) {
    return FIELDS.stream().map(field -> text(acl.path(field))).toList();
  }
}
