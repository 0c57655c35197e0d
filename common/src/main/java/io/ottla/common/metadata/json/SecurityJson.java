package io.ottla.common.metadata.json;

import io.ottla.common.metadata.MetadataRecord.AclRecord;
import io.ottla.common.metadata.MetadataRecord.ApiKeyRecord;
import io.ottla.common.metadata.MetadataRecord.QuotaRecord;
import io.ottla.common.metadata.MetadataRecord.RemoveAcl;
import io.ottla.common.metadata.MetadataRecord.RemoveApiKey;
import io.ottla.common.metadata.MetadataRecord.RemoveUser;
import io.ottla.common.metadata.MetadataRecord.SecurityRecord;
import io.ottla.common.metadata.MetadataRecord.UserRecord;
import io.ottla.common.metadata.MetadataReplayException;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.User;
import java.io.IOException;

/** Records of security as JSON, the same in entries and in snapshots. */
final class SecurityJson {
  private SecurityJson() {
  }

  static void write(JsonObjectWriter json, SecurityRecord change) throws IOException {
    switch (change) {
      case UserRecord(User user) -> {
        json.begin("User");
        json.text(JsonField.NAME, user.name());
        json.text(JsonField.VERIFIER, user.verifier());
        json.flag(JsonField.ENABLED, user.enabled());
      }
      case RemoveUser(String name) -> {
        json.begin("RemoveUser");
        json.text(JsonField.NAME, name);
      }
      case ApiKeyRecord(ApiKey key) -> {
        json.begin("ApiKey");
        json.text(JsonField.KEY_ID, key.id());
        json.text(JsonField.USER, key.user());
        json.text(JsonField.HASH, key.hash());
        json.text(JsonField.DESCRIPTION, key.description());
        json.longNumber(JsonField.CREATED_MS, key.createdMs());
        json.longNumber(JsonField.EXPIRES_MS, key.expiresMs());
      }
      case RemoveApiKey(String id) -> {
        json.begin("RemoveApiKey");
        json.text(JsonField.KEY_ID, id);
      }
      case AclRecord(Acl acl) -> write(json, "Acl", acl);
      case RemoveAcl(Acl acl) -> write(json, "RemoveAcl", acl);
      case QuotaRecord quota -> {
        json.begin("Quota");
        json.text(JsonField.USER, quota.entity().user());
        json.text(JsonField.CLIENT_ID, quota.entity().clientId());
        json.text(JsonField.IP, quota.entity().ip());
        json.text(JsonField.KEY, quota.key());
        Double value = quota.value();
        json.text(JsonField.VALUE, value == null ? null : value.toString());
      }
    }
  }

  private static void write(JsonObjectWriter json, String type, Acl acl) throws IOException {
    json.begin(type);
    json.text(JsonField.RESOURCE_TYPE, acl.type().name());
    json.text(JsonField.RESOURCE_NAME, acl.name());
    json.text(JsonField.PATTERN_TYPE, acl.pattern().name());
    json.text(JsonField.PRINCIPAL, acl.principal());
    json.text(JsonField.HOST, acl.host());
    json.text(JsonField.OPERATION, acl.operation().name());
    json.text(JsonField.PERMISSION, acl.permission().name());
  }

  /** The record of a type whose fields were read; an unknown type is refused. */
  static SecurityRecord read(String type, JsonFields fields) {
    return switch (type) {
      case "User" -> new UserRecord(
          new User(fields.text(JsonField.NAME), fields.text(JsonField.VERIFIER), fields.flag(JsonField.ENABLED)));
      case "RemoveUser" -> new RemoveUser(fields.text(JsonField.NAME));
      case "ApiKey" -> new ApiKeyRecord(new ApiKey(fields.text(JsonField.KEY_ID), fields.text(JsonField.USER),
          fields.text(JsonField.HASH), fields.text(JsonField.DESCRIPTION), fields.longNumber(JsonField.CREATED_MS),
          fields.longNumber(JsonField.EXPIRES_MS)));
      case "RemoveApiKey" -> new RemoveApiKey(fields.text(JsonField.KEY_ID));
      case "Acl" -> new AclRecord(acl(fields));
      case "RemoveAcl" -> new RemoveAcl(acl(fields));
      case "Quota" -> {
        String value = fields.optionalText(JsonField.VALUE);
        yield new QuotaRecord(new QuotaEntity(fields.optionalText(JsonField.USER),
            fields.optionalText(JsonField.CLIENT_ID), fields.optionalText(JsonField.IP)), fields.text(JsonField.KEY),
            value == null ? null : Double.valueOf(value));
      }
      default -> throw new MetadataReplayException("unknown type " + type);
    };
  }

  private static Acl acl(JsonFields fields) {
    return new Acl(ResourceType.valueOf(fields.text(JsonField.RESOURCE_TYPE)), fields.text(JsonField.RESOURCE_NAME),
        PatternType.valueOf(fields.text(JsonField.PATTERN_TYPE)), fields.text(JsonField.PRINCIPAL),
        fields.text(JsonField.HOST), AclOperation.valueOf(fields.text(JsonField.OPERATION)),
        Permission.valueOf(fields.text(JsonField.PERMISSION)));
  }
}
