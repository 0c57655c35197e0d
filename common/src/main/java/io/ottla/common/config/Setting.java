package io.ottla.common.config;

import java.lang.reflect.Parameter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;

/**
 * Describes one of the settings that {@link NodeConfig} defines.
 *
 * @param name the dotted name; the environment variable is {@code OTTLA_} followed by this name in upper snake case
 * @param defaultValue the default value, or an empty string if there is none
 * @param meaning the description, including the unit
 */
public record Setting(String name, String defaultValue, String meaning) {
  private static final List<Setting> ALL = definedBy(NodeConfig.class).toList();

  /** Returns all settings in the order in which the documentation lists them. */
  public static List<Setting> all() {
    return ALL;
  }

  public String environmentName() {
    return "OTTLA_" + name.replace('.', '_').toUpperCase(Locale.ROOT);
  }

  /** Returns the settings that a record defines. A record-typed component without {@link Doc} is a nested group. */
  private static Stream<Setting> definedBy(Class<?> properties) {
    Parameter[] components = properties.getDeclaredConstructors()[0].getParameters();
    return Arrays.stream(components).flatMap(component -> {
      Doc doc = component.getAnnotation(Doc.class);
      if (doc == null) {
        return component.getType().isRecord() ? definedBy(component.getType()) : Stream.empty();
      }
      String name = Objects.requireNonNull(component.getAnnotation(Name.class)).value();
      DefaultValue byDefault = component.getAnnotation(DefaultValue.class);
      return Stream.of(new Setting(name, byDefault == null ? "" : String.join(",", byDefault.value()), doc.value()));
    });
  }
}
