package io.ottla.common.config;

import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Describes one of the settings that {@link NodeConfig} defines.
 *
 * @param name the dotted name; the environment variable is {@code OTTLA_} followed by this name in upper snake case
 * @param defaultValue the default value, or an empty string if there is none
 * @param meaning the description, including the unit
 */
public record Setting(String name, String defaultValue, String meaning) {
  private static final List<Setting> ALL = SettingComponent.flattened(NodeConfig.class)
      .filter(component -> component.meaning() != null)
      .map(component -> new Setting(component.name(), Objects.requireNonNullElse(component.defaultValue(), ""),
          Objects.requireNonNull(component.meaning())))
      .toList();

  /** Returns all settings in the order in which the documentation lists them. */
  public static List<Setting> all() {
    return ALL;
  }

  public String environmentName() {
    return "OTTLA_" + name.replace('.', '_').toUpperCase(Locale.ROOT);
  }
}
