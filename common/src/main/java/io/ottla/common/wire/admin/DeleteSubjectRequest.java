package io.ottla.common.wire.admin;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/registry/delete}, which deletes versions of a subject.
 *
 * @param version a number, {@link #LATEST}, or null for all versions
 * @param permanent whether to remove soft-deleted versions, instead of soft-deleting live ones
 */
public record DeleteSubjectRequest(String subject, @Nullable Integer version,
    boolean permanent) implements RegistryRequest<DeleteSubjectResponse> {
  /** The highest live version, or in a permanent deletion the highest version. */
  public static final int LATEST = -1;

  public DeleteSubjectRequest {
    requireNonNull(subject, "subject");
  }

  @Override
  public String toString() {
    return (permanent ? "permanently delete " : "soft-delete ")
        + (version == null ? "" : "version " + (version == LATEST ? "latest" : version) + " of ") + "subject "
        + subject;
  }
}
