package io.ottla.common.boot;

import io.ottla.common.config.ConfigException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginProvider;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.boot.web.server.PortInUseException;
import org.springframework.util.PlaceholderResolutionException;

/** Distinguishes start-up failures that an operator can fix from bugs. */
final class StartFailure {
  private static final Pattern CONNECTOR = Pattern.compile("Connector\\[\"[a-z]+-[a-z\\d]+-(.+)-(\\d+)\"]");

  private StartFailure() {
  }

  /** Returns a one-line explanation for the operator, or null if the failure is a bug and needs a stack trace. */
  static @Nullable String reason(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String reason = switch (cause) {
        case ConfigException e -> e.getMessage();
        case ConfigDataException e -> e.getMessage();
        case PlaceholderResolutionException e -> e.getMessage();
        case BindException e -> describeInvalidValue(e);
        case PortInUseException taken ->
            "port " + taken.getPort() + " is in use by another process; choose another port or stop that process";
        case IllegalStateException e when String.valueOf(e.getMessage()).startsWith("cannot listen on") ->
            e.getMessage();
        case IllegalArgumentException e -> describeListenFailure(e);
        default -> null;
      };
      if (reason != null) {
        return reason;
      }
    }
    return null;
  }

  /** Describes an invalid value for one of Spring Boot's own settings. */
  private static String describeInvalidValue(BindException failure) {
    ConfigurationProperty property = failure.getProperty();
    Class<?> type = failure.getTarget().getType().resolve(Object.class);
    String expected = type.isEnum()
        ? "must be one of " + Arrays.stream(type.getEnumConstants())
            .map(value -> value.toString().toLowerCase(Locale.ROOT)).collect(Collectors.joining(", "))
        : "cannot be used: " + root(failure).getMessage();
    if (property == null) {
      return failure.getName() + " " + expected;
    }
    Origin origin = property.getOrigin() instanceof OriginProvider source ? source.getOrigin() : property.getOrigin();
    String where = origin instanceof TextResourceOrigin file && file.getLocation() != null
        ? " (" + SettingsFileLoader.path(file.getResource()) + ", line " + (file.getLocation().getLine() + 1) + ")"
        : "";
    return property.getName() + "=" + property.getValue() + " " + expected + where;
  }

  /**
   * Describes a failure to bind a port, or returns null for any other failure. Tomcat reports the address only as part
   * of the connector's name.
   */
  private static @Nullable String describeListenFailure(IllegalArgumentException failure) {
    Matcher connector = CONNECTOR.matcher(Objects.requireNonNullElse(failure.getMessage(), ""));
    return connector.find()
        ? "cannot listen on " + connector.group(1) + ":" + connector.group(2) + ": " + root(failure).getMessage()
        : null;
  }

  private static Throwable root(Throwable failure) {
    return failure.getCause() == null ? failure : root(failure.getCause());
  }
}
