package io.ottla.broker.registry;

import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.Subject;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.security.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The part of one image of the registry that a caller may read.
 *
 * @param hiddenIds the ids that none of the subjects has, which a request for each id would also reveal
 */
public record RegistryExport(long nextId, Subject global, List<Entry> subjects, List<Integer> hiddenIds) {
  /** @param settings null if the caller may read the versions only because other schemas refer to them */
  public record Entry(String name, @Nullable Subject settings, List<RegisteredVersion> versions) {}

  static RegistryExport of(RegistryImage image, RegistryAccess access, Caller caller) {
    return of(image, subject -> access.mayDescribe(caller, subject),
        version -> access.mayReadAny(caller, List.of(version)));
  }

  /** Returns the whole registry, for the broker's own backups. */
  public static RegistryExport ofAll(RegistryImage image) {
    return of(image, _ -> true, _ -> true);
  }

  private static RegistryExport of(RegistryImage image, Predicate<String> mayDescribe,
      Predicate<SubjectVersion> mayRead) {
    List<Entry> subjects = new ArrayList<>();
    TreeSet<Integer> hidden = new TreeSet<>(image.schemas().keySet());
    for (Subject subject : image.subjects().values()) {
      boolean describable = mayDescribe.test(subject.name());
      List<SubjectVersion> versions = subject.versions().values().stream()
          .filter(version -> describable || mayRead.test(version)).toList();
      versions.forEach(version -> hidden.remove(version.id()));
      if (describable || !versions.isEmpty()) {
        subjects.add(new Entry(subject.name(), describable ? subject : null,
            versions.stream().map(version -> RegisteredVersion.of(image, version)).toList()));
      }
    }
    return new RegistryExport(image.nextId(), image.global(), subjects, List.copyOf(hidden));
  }
}
