package io.ottla.cli.schemas;

import io.ottla.cli.terminal.Json;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One version of a subject.
 *
 * @param body the schema's type, text, references, metadata and rule set, without the fields that are empty
 * @param guid an empty string if the registry has none
 */
public record SchemaVersion(VersionKey key, int id, String guid, boolean deleted, ObjectNode body) {
  /** The subject and number of a version. */
  public record VersionKey(String subject, int version) {
    @Override
    public String toString() {
      return "version " + version + " of " + subject;
    }
  }

  /** Converts a version object of the registry's API, or the result of {@link #schemaJson}. */
  static SchemaVersion of(String subject, JsonNode json, boolean deleted) {
    ObjectNode body = Json.object().put("schemaType", json.path("schemaType").asString("AVRO"))
        .put("schema", json.path("schema").asString(""));
    for (JsonNode reference : json.path("references")) {
      body.withArrayProperty("references").addObject().put("name", reference.path("name").asString(""))
          .put("subject", reference.path("subject").asString("")).put("version", reference.path("version").asInt(0));
    }
    for (String name : List.of("metadata", "ruleSet")) {
      if (!json.path(name).isEmpty()) {
        body.set(name, json.path(name));
      }
    }
    return new SchemaVersion(new VersionKey(subject, json.path("version").asInt(0)), json.path("id").asInt(0),
        json.path("guid").asString(""), deleted, body);
  }

  List<VersionKey> references() {
    return body.path("references").valueStream()
        .map(one -> new VersionKey(one.path("subject").asString(), one.path("version").asInt())).toList();
  }

  /** Returns the body of the request that imports this version. */
  ObjectNode toImport() {
    return schemaJson().put("version", key.version());
  }

  /** Returns the fields that are equal in all versions with this id. */
  ObjectNode schemaJson() {
    ObjectNode json = Json.object().put("id", id);
    if (!guid.isEmpty()) {
      json.put("guid", guid);
    }
    return json.setAll(body);
  }

  /** Returns the entry in a subject's list of versions. */
  ObjectNode toJson() {
    ObjectNode json = Json.object().put("version", key.version()).put("id", id);
    return deleted ? json.put("deleted", true) : json;
  }
}
