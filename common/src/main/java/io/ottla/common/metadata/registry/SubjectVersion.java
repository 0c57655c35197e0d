package io.ottla.common.metadata.registry;

import java.util.Comparator;

/**
 * A version of a subject.
 *
 * @param id the id of the version's schema
 * @param deleted whether the version is soft-deleted; otherwise it is <em>live</em>
 */
public record SubjectVersion(String subject, int version, int id, boolean deleted) {
  static final Comparator<SubjectVersion> ORDER =
      Comparator.comparing(SubjectVersion::subject).thenComparingInt(SubjectVersion::version);
}
