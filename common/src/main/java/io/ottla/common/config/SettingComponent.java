package io.ottla.common.config;

import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.core.ResolvableType;

/**
 * A component of {@link NodeConfig} or of one of its nested groups, with its annotations. The annotations are read once
 * for each record, because the JDK parses those of all parameters again whenever it is asked for those of one.
 *
 * @param name the dotted name of the setting, or an empty string for a nested group
 * @param defaultValue the default as text; empty for an empty collection, and null if there is no default
 * @param meaning the description, or null if the component is not a documented setting
 */
record SettingComponent(String name, ResolvableType type, @Nullable String defaultValue, @Nullable String meaning) {
  private static final Map<Class<?>, List<SettingComponent>> BY_GROUP = new ConcurrentHashMap<>();

  /** Returns the components of a record, in the order of its constructor. */
  static List<SettingComponent> of(Class<?> group) {
    return BY_GROUP.computeIfAbsent(group, SettingComponent::read);
  }

  /** Returns the components of a record, with each nested group replaced by its own components. */
  static Stream<SettingComponent> flattened(Class<?> group) {
    return of(group).stream().flatMap(one -> one.isGroup() ? flattened(one.type.toClass()) : Stream.of(one));
  }

  static Constructor<?> constructor(Class<?> group) {
    return group.getDeclaredConstructors()[0];
  }

  boolean isGroup() {
    return name.isEmpty();
  }

  private static List<SettingComponent> read(Class<?> group) {
    Constructor<?> constructor = constructor(group);
    Annotation[][] annotations = constructor.getParameterAnnotations();
    List<SettingComponent> components = new ArrayList<>();
    for (int i = 0; i < annotations.length; i++) {
      components.add(new SettingComponent(find(annotations[i], Name.class).orElseThrow().value(),
          ResolvableType.forConstructorParameter(constructor, i),
          find(annotations[i], DefaultValue.class).map(found -> String.join(",", found.value())).orElse(null),
          find(annotations[i], Doc.class).map(Doc::value).orElse(null)));
    }
    return List.copyOf(components);
  }

  private static <A> Optional<A> find(Annotation[] annotations, Class<A> type) {
    return Arrays.stream(annotations).filter(type::isInstance).map(type::cast).findFirst();
  }
}
