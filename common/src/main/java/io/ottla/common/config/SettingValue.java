package io.ottla.common.config;

import io.ottla.common.metadata.settings.ConfigKey;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The effective value of one node setting, in a form that may be shown to clients.
 *
 * @param value the value in the syntax of a configuration file; null if the setting is unset or secret
 * @param isSecret whether the setting holds or locates a credential
 */
public record SettingValue(String name, @Nullable String value, ConfigKey.Type type, boolean isDefault,
    boolean isSecret,
    String meaning) {
  /** Secrets are recognized by name, so that a new setting is hidden without further care. */
  private static final Pattern SECRET_NAME = Pattern.compile("secret|password|token|credential|jaas|private");
  private static final Map<Class<?>, ConfigKey.Type> TYPES =
      Map.of(boolean.class, ConfigKey.Type.BOOLEAN, Boolean.class, ConfigKey.Type.BOOLEAN,
          int.class, ConfigKey.Type.INT, Integer.class, ConfigKey.Type.INT, long.class, ConfigKey.Type.LONG, Long.class,
          ConfigKey.Type.LONG, double.class,
          ConfigKey.Type.DOUBLE, Double.class, ConfigKey.Type.DOUBLE, List.class, ConfigKey.Type.LIST, Set.class,
          ConfigKey.Type.LIST);

  /** Returns the values of all settings in {@link Setting#all}. */
  public static List<SettingValue> of(NodeConfig config) {
    List<SettingValue> values = new ArrayList<>();
    collect(config, values);
    return List.copyOf(values);
  }

  private static void collect(Object group, List<SettingValue> values) {
    List<SettingComponent> components = SettingComponent.of(group.getClass());
    RecordComponent[] fields = group.getClass().getRecordComponents();
    for (int i = 0; i < fields.length; i++) {
      SettingComponent component = components.get(i);
      Object value = read(fields[i], group);
      String meaning = component.meaning();
      if (component.isGroup()) {
        collect(Objects.requireNonNull(value), values);
      } else if (meaning != null) {
        values.add(of(component, value == null ? null : text(value), meaning));
      }
    }
  }

  private static SettingValue of(SettingComponent component, @Nullable String text, String meaning) {
    Class<?> javaType = component.type().toClass();
    ConfigKey.Type type = TYPES.getOrDefault(javaType, ConfigKey.Type.STRING);
    // A URL can contain a password or a token.
    boolean secret = javaType == URL.class
        || ((type == ConfigKey.Type.STRING || type == ConfigKey.Type.LIST)
            && SECRET_NAME.matcher(component.name()).find());
    return new SettingValue(component.name(), secret ? null : text, type,
        Objects.equals(text, component.defaultValue()), secret, meaning);
  }

  private static @Nullable Object read(RecordComponent field, Object group) {
    try {
      return field.getAccessor().invoke(group);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read " + field, e);
    }
  }

  private static String text(Object value) {
    return switch (value) {
      case Set<?> set -> texts(set).sorted().collect(Collectors.joining(","));
      case List<?> list -> texts(list).collect(Collectors.joining(","));
      case Enum<?> constant -> constant.name().toLowerCase(Locale.ROOT);
      case HostAndPort address -> address.host() + ":" + address.port();
      case QuorumMember voter -> voter.nodeId() + "@" + voter.host() + ":" + voter.port();
      case AddressRange range -> range.network().getHostAddress() + "/" + range.prefixLength();
      case AllowedOrigin origin -> (origin.listener() == null ? "" : origin.listener() + "=") + origin.origin();
      case AllowedDestination.Public _ -> "public";
      case AllowedDestination.Range range -> text(range.addresses());
      case AllowedDestination.Host host -> text(host.address());
      default -> value.toString();
    };
  }

  private static Stream<String> texts(Collection<?> values) {
    return values.stream().map(SettingValue::text);
  }
}
