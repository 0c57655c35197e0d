package io.ottla.cli.access;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.command.ServerOptions;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "acls", description = "Manage ACLs. The options are the same as in kafka-acls.",
    footer = {"", "Examples:",
        "  ottla acls add --allow-principal User:alice --operation Read --operation Write --topic shop- "
            + "--resource-pattern-type prefixed",
        "  ottla acls list --topic shop-orders --resource-pattern-type match", "",
        "An operation is denied unless an ACL allows it. A deny ACL overrides all allow ACLs."})
public final class AclsCommand extends CommandGroup {
  private static final String[] FIELDS = {"resource_type", "resource_name", "pattern_type", "principal", "host",
      "operation", "permission"};

  @Command(name = "list", description = "List ACLs.",
      footer = {"", "Examples:", "  ottla acls list", "  ottla acls list --topic orders --resource-pattern-type match"})
  void list(@Mixin ServerOptions server, @Mixin AclOptions options,
      @Option(names = "--json", description = "Print a JSON array.") boolean json) {
    ClusterClient client = server.client(context());
    Set<JsonNode> found = new LinkedHashSet<>();
    options.toFind().forEach(filter -> client.list(path(filter)).forEach(acl -> found.add(described(acl))));
    print(found, json);
  }

  @Command(name = "add", description = "Atomically add one ACL for each combination of the specified values.",
      footer = {"", "Examples:",
          "  ottla acls add --allow-principal User:alice --operation Read --topic orders --group billing",
          "  ottla acls add --allow-principal User:alice --operation Write --transactional-id billing-1",
          "  ottla acls add --deny-principal User:bob --topic salaries"})
  void add(@Mixin ServerOptions server, @Mixin AclOptions options,
      @Option(names = "--json", description = "Print the ACLs as a JSON array.") boolean json) {
    ObjectNode body = Json.object();
    ArrayNode data = body.putArray("data").addAll(options.toCreate());
    server.client(context()).change("POST", "/acls:batch", body);
    Set<JsonNode> created = new LinkedHashSet<>();
    data.forEach(acl -> created.add(described(acl)));
    print(created, json);
  }

  @Command(name = "remove", description = "Remove and print the ACLs that match all specified filters.",
      footer = {"", "Examples:", "  ottla acls remove --allow-principal User:alice --topic orders",
          "  ottla acls remove --allow-principal User:alice"})
  void remove(@Mixin ServerOptions server, @Mixin AclOptions options,
      @Option(names = "--json", description = "Print a JSON array.") boolean json) {
    if (options.isEmpty()) {
      throw new IllegalArgumentException("specify at least one filter for the ACLs to remove");
    }
    ClusterClient client = server.client(context());
    Set<JsonNode> removed = new LinkedHashSet<>();
    options.toRemove().forEach(filter -> client.change("DELETE", path(filter), "").json().path("data")
        .forEach(acl -> removed.add(described(acl))));
    print(removed, json);
    if (removed.isEmpty() && options.removesOnlyLiterals()) {
      console().printErr("no literal ACL matches; to remove prefixed ACLs, add --resource-pattern-type prefixed");
    }
  }

  private static String path(ObjectNode filter) {
    return filter.properties().stream().filter(field -> !field.getValue().isNull())
        .map(field -> field.getKey() + "=" + ClusterClient.segment(field.getValue().asString()))
        .collect(Collectors.joining("&", "/acls?", ""));
  }

  private static JsonNode described(JsonNode acl) {
    ObjectNode own = Json.object();
    for (String field : FIELDS) {
      own.set(field, acl.path(field));
    }
    return own;
  }

  private void print(Set<JsonNode> acls, boolean json) {
    if (json) {
      console().print(Json.compact(acls));
      return;
    }
    Table table = new Table("PRINCIPAL", "PERMISSION", "OPERATION", "RESOURCE", "NAME", "PATTERN", "HOST");
    acls.forEach(acl -> table.row(acl.path("principal").asString(), acl.path("permission").asString(),
        acl.path("operation").asString(), acl.path("resource_type").asString(), acl.path("resource_name").asString(),
        acl.path("pattern_type").asString(), acl.path("host").asString()));
    table.printTo(console());
  }
}
