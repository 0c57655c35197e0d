package io.ottla.broker.golden;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Finds the gaps in a set of samples, at any depth: subtypes of sealed interfaces and enum constants that never occur,
 * and record components that are always null, zero, false or empty.
 */
final class SampleCoverage {
  /** Both sets contain classes, enum constants and the accessors of record components. */
  private final Set<Object> required = new HashSet<>();
  private final Set<Object> covered = new HashSet<>();

  void add(@Nullable Object value) {
    if (value instanceof Collection<?> elements) {
      elements.forEach(this::add);
    } else if (value instanceof Map<?, ?> map) {
      add(map.keySet());
      add(map.values());
    } else if (value instanceof Enum<?> constant) {
      required.addAll(Arrays.asList(constant.getDeclaringClass().getEnumConstants()));
      covered.add(constant);
    } else if (value != null && value.getClass().isRecord()) {
      covered.add(value.getClass());
      requireSiblings(value.getClass());
      for (RecordComponent component : value.getClass().getRecordComponents()) {
        addComponent(value, component.getAccessor());
      }
    }
  }

  List<String> missing(Set<Class<?>> exempt) {
    Set<Object> missing = new HashSet<>(required);
    missing.removeAll(covered);
    missing.removeAll(exempt);
    return missing.stream().map(Object::toString).sorted().toList();
  }

  private void addComponent(Object owner, Method accessor) {
    Object value = ReflectionSupport.invokeMethod(accessor, owner);
    required.add(accessor);
    if (!isDefault(value)) {
      covered.add(accessor);
    }
    add(value);
  }

  private void requireSiblings(Class<?> type) {
    for (Class<?> parent : type.getInterfaces()) {
      if (parent.isSealed()) {
        requireSubtypes(parent);
        requireSiblings(parent);
      }
    }
  }

  private void requireSubtypes(Class<?> type) {
    if (type.isSealed()) {
      Arrays.stream(type.getPermittedSubclasses()).forEach(this::requireSubtypes);
    } else {
      required.add(type);
    }
  }

  private static boolean isDefault(@Nullable Object value) {
    return value == null || switch (value) {
      case Boolean flag -> !flag;
      case Number number -> number.doubleValue() == 0;
      case String text -> text.isEmpty();
      case Collection<?> elements -> elements.isEmpty();
      case Map<?, ?> map -> map.isEmpty();
      default -> false;
    };
  }
}
