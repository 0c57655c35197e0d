package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.AclRecord;
import io.ottla.common.metadata.MetadataRecord.ApiKeyRecord;
import io.ottla.common.metadata.MetadataRecord.QuotaRecord;
import io.ottla.common.metadata.MetadataRecord.RemoveAcl;
import io.ottla.common.metadata.MetadataRecord.RemoveApiKey;
import io.ottla.common.metadata.MetadataRecord.RemoveUser;
import io.ottla.common.metadata.MetadataRecord.UserRecord;
import io.ottla.common.random.RandomSource;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclMistakes;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest.QuotaChange;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserAction;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserChange;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Validates changes to users, API keys, ACLs and quotas, and generates their records. */
final class SecurityControl {
  private final MetadataImage image;
  private final SecurityImage security;
  private final List<MetadataRecord> records = new ArrayList<>();

  private SecurityControl(MetadataImage image) {
    this.image = image;
    this.security = image.security();
  }

  static Decision<AlterTopicConfigsResponse> alter(MetadataImage image, AlterSecurityRequest request,
      RandomSource random) {
    return new SecurityControl(image).alter(request, random);
  }

  /** Returns the records that create a user with all permissions on all resources. */
  static List<MetadataRecord> administrator(User user) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new UserRecord(user));
    for (ResourceType type : ResourceType.values()) {
      if (type != ResourceType.SUBJECT) { // implied by the permission to alter the cluster
        records.add(new AclRecord(new Acl(type, type == ResourceType.CLUSTER ? Acl.CLUSTER_NAME : Acl.ANY,
            PatternType.LITERAL, "User:" + user.name(), Acl.ANY, AclOperation.ALL, Permission.ALLOW)));
      }
    }
    return records;
  }

  private Decision<AlterTopicConfigsResponse> alter(AlterSecurityRequest request, RandomSource random) {
    request.users().forEach(this::alter);
    for (ApiKey key : request.newKeys()) {
      if (security.user(key.user()).isEmpty() && !isCreatedByRequest(key.user(), request)) {
        throw unknown(key.user());
      }
      addUnlessEqual(security.keys().get(key.id()), key, new ApiKeyRecord(key));
    }
    request.removedKeys().stream().filter(security.keys()::containsKey).map(RemoveApiKey::new).forEach(records::add);
    for (Acl acl : request.newAcls()) {
      if (!request.restoring()) {
        SecurityRules.requireNone(AclMistakes.inScope(acl));
      }
      SecurityRules.check(acl);
      if (!security.acls().contains(acl)) {
        records.add(new AclRecord(acl));
      }
    }
    request.removedAcls().stream().filter(security.acls()::contains).map(RemoveAcl::new).forEach(records::add);
    for (QuotaChange quota : request.quotas()) {
      SecurityRules.check(quota);
      if (!request.restoring() && quota.value() != null) {
        SecurityRules.requireNone(quota.entity().mistake());
      }
      records.add(new QuotaRecord(quota.entity(), quota.key(), quota.value()));
    }
    records.addAll(ScramControl.alter(image, records, request, random));
    records.addAll(ConsoleSessionControl.end(image, enabledOrRemovedUsers()));
    if (records.isEmpty()) {
      return Decision.accept(List.of(), new AlterTopicConfigsResponse(image.index()), image.index());
    }
    checkOutcome();
    return Decision.accept(records, new AlterTopicConfigsResponse(image.index() + 1), image.index());
  }

  /** Returns the users whose old sessions could become valid again. Brokers reject those of a disabled user anyway. */
  private Set<String> enabledOrRemovedUsers() {
    Set<String> names = new TreeSet<>();
    for (MetadataRecord change : records) {
      if (change instanceof RemoveUser(String name)) {
        names.add(name);
      } else if (change instanceof UserRecord(User user) && user.enabled()
          && security.user(user.name()).filter(old -> !old.enabled()).isPresent()) {
        names.add(user.name());
      }
    }
    return names;
  }

  private static boolean isCreatedByRequest(String user, AlterSecurityRequest request) {
    return request.users().stream().anyMatch(one -> one.action() == UserAction.CREATE && one.name().equals(user));
  }

  private void alter(UserChange change) {
    User known = security.users().get(change.name());
    switch (change.action()) {
      case CREATE -> {
        SecurityRules.checkUserName(change.name());
        String verifier = change.verifier();
        if (verifier == null) {
          throw new OttlaException(ErrorCode.INVALID_REQUEST, "A user needs a password.");
        }
        User user = new User(change.name(), verifier, !Boolean.FALSE.equals(change.enabled()));
        if (known != null && !known.equals(user)) {
          throw new OttlaException(ErrorCode.USER_EXISTS, "User " + change.name() + " already exists.");
        }
        addUnlessEqual(known, user, new UserRecord(user));
      }
      case UPDATE -> {
        if (known == null) {
          throw unknown(change.name());
        }
        User user = new User(known.name(), Objects.requireNonNullElse(change.verifier(), known.verifier()),
            Objects.requireNonNullElse(change.enabled(), known.enabled()));
        addUnlessEqual(known, user, new UserRecord(user));
      }
      case DELETE -> {
        if (known != null) {
          records.add(new RemoveUser(change.name()));
        }
      }
    }
  }

  private void addUnlessEqual(@Nullable Object known, Object wanted, MetadataRecord change) {
    if (!wanted.equals(known)) {
      records.add(change);
    }
  }

  /** Checks that the pending records stay within the size limits and do not remove the last administrator. */
  private void checkOutcome() {
    EntrySize size = EntrySize.of(records);
    if (!size.fits()) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "The change is too large: it takes " + size.describe() + ".");
    }
    SecurityImage outcome = MetadataDelta.apply(image, image.index() + 1, image.term(), records).security();
    SecuritySize.check(security, outcome);
    SecurityRules.checkSize("users", outcome.users().size());
    SecurityRules.checkSize("API keys", outcome.keys().size());
    SecurityRules.checkSize("access control entries", outcome.acls().size());
    SecurityRules.checkSize("quota entities", outcome.quotas().size());
    if (SecurityRules.hasAdministrator(security) && !SecurityRules.hasAdministrator(outcome)) {
      throw new OttlaException(ErrorCode.LAST_ADMINISTRATOR,
          "The change would leave no principal that may alter the cluster. Create another administrator first.");
    }
  }

  private static OttlaException unknown(String user) {
    return new OttlaException(ErrorCode.UNKNOWN_USER, "User " + user + " cannot be found.");
  }
}
