package io.ottla.common.metadata.registry;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** An immutable subject with its versions and its own settings. A subject that has only settings has no versions. */
public final class Subject {
  /** The name under which the settings of the whole registry are stored. No subject can have this name. */
  public static final String GLOBAL = "";

  private final String name;
  private final long revision;
  private final TreePMap<Integer, SubjectVersion> versions;
  private final RegistryConfig config;
  private final @Nullable RegistryMode mode;
  private final @Nullable SubjectVersion latest;

  Subject(String name, long revision, TreePMap<Integer, SubjectVersion> versions, RegistryConfig config,
      @Nullable RegistryMode mode) {
    this.name = name;
    this.revision = revision;
    this.versions = versions;
    this.config = config;
    this.mode = mode;
    this.latest = highestLive(versions);
  }

  /** Returns the state of a subject that is not stored. */
  static Subject absent(String name) {
    return new Subject(name, 0, TreePMap.empty(), RegistryConfig.UNSET, null);
  }

  private static @Nullable SubjectVersion highestLive(TreePMap<Integer, SubjectVersion> versions) {
    for (SubjectVersion version : versions.descendingMap().values()) {
      if (!version.deleted()) {
        return version;
      }
    }
    return null;
  }

  public String name() {
    return name;
  }

  /** Returns the index of the metadata log entry that last changed the subject's versions or settings. */
  public long revision() {
    return revision;
  }

  /** Returns the live and the soft-deleted versions by number. */
  public TreePMap<Integer, SubjectVersion> versions() {
    return versions;
  }

  /** Returns the live versions in ascending order. */
  public List<SubjectVersion> liveVersions() {
    return versions.values().stream().filter(version -> !version.deleted()).toList();
  }

  /** Returns the highest live version. */
  public Optional<SubjectVersion> latest() {
    return Optional.ofNullable(latest);
  }

  /** Returns the highest live version, or the highest one if all are soft-deleted. */
  public Optional<SubjectVersion> latestOrDeleted() {
    return latest().or(() -> versions.descendingMap().values().stream().findFirst());
  }

  /** Returns a live or soft-deleted version. */
  public Optional<SubjectVersion> version(int number) {
    return Optional.ofNullable(versions.get(number));
  }

  /** Returns the subject's own config. */
  public RegistryConfig config() {
    return config;
  }

  /** Returns the subject's own mode. */
  public Optional<RegistryMode> mode() {
    return Optional.ofNullable(mode);
  }

  /** Returns whether the subject has neither versions nor settings, so that it is not stored. */
  public boolean isEmpty() {
    return versions.isEmpty() && config.isEmpty() && mode == null;
  }

  Subject withVersions(TreePMap<Integer, SubjectVersion> changed, long index) {
    return new Subject(name, index, changed, config, mode);
  }
}
