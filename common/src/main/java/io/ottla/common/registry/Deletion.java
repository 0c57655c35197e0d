package io.ottla.common.registry;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord.DeleteSubjectVersions;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.Subject;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.wire.admin.DeleteSubjectRequest;
import io.ottla.common.wire.admin.DeleteSubjectResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides one soft or permanent deletion of a version or of a whole subject. */
final class Deletion {
  private final MetadataImage image;
  private final RegistryImage registry;
  private final DeleteSubjectRequest request;
  private final Subject subject;

  Deletion(MetadataImage image, DeleteSubjectRequest request) {
    this.image = image;
    this.registry = image.registry();
    this.request = request;
    this.subject = registry.scope(request.subject());
  }

  RegistryChange<DeleteSubjectResponse> decide() {
    RegistryRules.requireWritable(registry, subject.name());
    if (subject.versions().isEmpty()) {
      throw ErrorCode.SUBJECT_NOT_FOUND.exception("Subject '" + subject.name() + "' not found.");
    }
    Integer number = request.version();
    List<SubjectVersion> versions = number == null ? allVersions() : List.of(oneVersion(number));
    requireUnreferenced(versions);
    List<Integer> numbers = versions.stream().map(SubjectVersion::version).toList();
    return new RegistryChange<>(List.of(new DeleteSubjectVersions(subject.name(), numbers, request.permanent())),
        new DeleteSubjectResponse(numbers, image.index() + 1));
  }

  private List<SubjectVersion> allVersions() {
    boolean live = subject.latest().isPresent();
    if (request.permanent() && live) {
      throw ErrorCode.SUBJECT_NOT_SOFT_DELETED
          .exception("Subject '" + subject.name() + "' has live versions. Delete it without permanent=true first.");
    }
    if (!request.permanent() && !live) {
      throw ErrorCode.SUBJECT_SOFT_DELETED
          .exception("Subject '" + subject.name() + "' is already soft-deleted. To remove it, set permanent=true.");
    }
    return live ? subject.liveVersions() : List.copyOf(subject.versions().values());
  }

  private SubjectVersion oneVersion(int number) {
    boolean latest = number == DeleteSubjectRequest.LATEST;
    if (number < 1 && !latest) {
      throw ErrorCode.INVALID_SUBJECT_VERSION.exception("The version must be at least 1, but is " + number + ".");
    }
    Optional<SubjectVersion> found = latest && !request.permanent()
        ? subject.latest()
        : subject.version(latest ? subject.versions().lastKey() : number);
    SubjectVersion version = found.orElseThrow(() -> ErrorCode.SUBJECT_VERSION_NOT_FOUND
        .exception("Version " + (latest ? "latest" : number) + " of subject '" + subject.name() + "' not found."));
    if (request.permanent() && !version.deleted()) {
      throw ErrorCode.VERSION_NOT_SOFT_DELETED
          .exception(describe(version) + " is live. Delete it without permanent=true first.");
    }
    if (!request.permanent() && version.deleted()) {
      throw ErrorCode.VERSION_SOFT_DELETED
          .exception(describe(version) + " is already soft-deleted. To remove it, set permanent=true.");
    }
    return version;
  }

  /**
   * A live referrer prevents a soft deletion. Any referrer prevents a permanent deletion, because the id of a
   * soft-deleted schema still resolves, and its records must remain decodable. A referrer does not count if this
   * request deletes it too.
   */
  private void requireUnreferenced(List<SubjectVersion> versions) {
    Set<SubjectVersion> deleted = new HashSet<>(versions);
    Set<Integer> checked = new HashSet<>();
    for (SubjectVersion version : versions) {
      for (int id : registry.referrers(subject.name(), version.version())) {
        if (checked.add(id) && registry.versionsOf(id).stream()
            .anyMatch(one -> (request.permanent() || !one.deleted()) && !deleted.contains(one))) {
          throw ErrorCode.SCHEMA_REFERENCED.exception(describe(version) + " is referenced by the schema with id " + id
              + (request.permanent() ? ". Permanently delete" : ". Delete") + " the versions of that schema first.");
        }
      }
    }
  }

  private static String describe(SubjectVersion version) {
    return "Version " + version.version() + " of subject '" + version.subject() + "'";
  }
}
