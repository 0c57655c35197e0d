package io.ottla.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.platform.commons.support.ReflectionSupport;

/** Finds the workloads and faults on the class path, so that a new class cannot be left out of the fault run. */
final class Implementations {
  private Implementations() {
  }

  /** Returns the implementations with the given names, or all of them if there are no names. */
  static <T> List<Class<? extends T>> select(Class<T> type, List<String> names) {
    Map<String, Class<? extends T>> found = new TreeMap<>();
    for (Class<?> one : Set.copyOf(ReflectionSupport.findAllClassesInPackage("io.ottla.cluster",
        candidate -> type.isAssignableFrom(candidate) && !Modifier.isAbstract(candidate.getModifiers()), _ -> true))) {
      assertThat(found.put(name(one), one.asSubclass(type))).as("another class with the name of %s", one).isNull();
    }
    if (!names.isEmpty()) {
      assertThat(found.keySet()).as("the names of each %s", type.getSimpleName()).containsAll(names);
      found.keySet().retainAll(names);
    }
    return List.copyOf(found.values());
  }

  /** Returns {@code KILL_ALL} for {@code KillAll}, and {@code QUEUE} for {@code QueueWorkload}. */
  static String name(Class<?> type) {
    return type.getSimpleName().replaceFirst("Workload$", "").replaceAll("(?<=.)(?=\\p{Upper})", "_")
        .toUpperCase(Locale.ROOT);
  }
}
