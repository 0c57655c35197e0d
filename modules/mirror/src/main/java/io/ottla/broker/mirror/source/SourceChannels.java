package io.ottla.broker.mirror.source;

import java.nio.channels.SelectionKey;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import javax.security.auth.login.LoginException;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** Builds a source's channels with TLS and SASL, or without SASL for a probe. Each has its own memory pool. */
final class SourceChannels implements ChannelBuilder {
  /** The library would log every failed attempt, with text from the source. The mirror reports the causes itself. */
  static final LogContext SILENT = new LogContext() {
    @Override
    public Logger logger(Class<?> type) {
      return NOPLogger.NOP_LOGGER;
    }

    @Override
    public Logger logger(String name) {
      return NOPLogger.NOP_LOGGER;
    }
  };
  private static final String PROTOCOL = "security.protocol";
  private static final ConfigDef SETTINGS = new ConfigDef()
      .define(PROTOCOL, ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "").withClientSslSupport()
      .withClientSaslSupport();

  private final ChannelBuilder transport;
  private final @Nullable ChannelBuilder sasl;
  private final Function<String, SourceConnection> connections;

  SourceChannels(SourceSettings settings, Function<String, SourceConnection> connections) {
    this.connections = connections;
    String protocol = Objects.requireNonNull(settings.properties().get(PROTOCOL));
    Map<String, String> withoutSasl = new HashMap<>(settings.properties());
    withoutSasl.keySet().removeIf(key -> key.startsWith("sasl."));
    withoutSasl.put(PROTOCOL, protocol.replace("SASL_", ""));
    try {
      transport = build(withoutSasl);
    } catch (RuntimeException e) {
      throw SourceErrors.of("The TLS settings of source " + settings.name() + " are invalid. Check the types and "
          + "passwords of its key and trust stores. "
          + (e instanceof KafkaException ? e.getMessage() : e.getClass().getSimpleName()));
    }
    try {
      sasl = protocol.startsWith("SASL_") ? buildSasl(protocol, settings.properties()) : null;
    } catch (RuntimeException | LinkageError e) {
      transport.close();
      throw SourceErrors.of("The SASL settings of source " + settings.name() + " are invalid, or their login has "
          + "failed. " + saslProblem(e, settings.properties()));
    }
  }

  /** Quotes only the messages about settings. Those of the JAAS parser contain parts of the password. */
  private static String saslProblem(Throwable failure, Map<String, String> properties) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String message = String.valueOf(cause.getMessage());
      if (cause instanceof ConfigException) {
        return message;
      }
      if (cause instanceof NoClassDefFoundError) {
        return "They need the class " + message + ", which the broker does not include.";
      }
      if (cause instanceof LoginException && usesOAuth(properties)) {
        return OAuthLogins.describe(message);
      }
    }
    return "Check sasl.mechanism, and the module, quotes and final semicolon of sasl.jaas.config.";
  }

  private static boolean usesOAuth(Map<String, String> properties) {
    return OAuthBearerLoginModule.OAUTHBEARER_MECHANISM.equals(properties.get(SaslConfigs.SASL_MECHANISM));
  }

  static boolean isSetting(String key) {
    return SETTINGS.names().contains(key);
  }

  static boolean isSecret(String key) {
    ConfigDef.ConfigKey setting = SETTINGS.configKeys().get(key);
    return setting != null && setting.type == ConfigDef.Type.PASSWORD;
  }

  private static ChannelBuilder build(Map<String, String> properties) {
    return ClientUtils.createChannelBuilder(new AbstractConfig(SETTINGS, properties, false), Time.SYSTEM, SILENT);
  }

  private static ChannelBuilder buildSasl(String protocol, Map<String, String> properties) {
    AbstractConfig config =
        new AbstractConfig(SETTINGS, usesOAuth(properties) ? OAuthLogins.prepare(properties) : properties, false);
    ChannelBuilder builder = new BoundedSaslChannels(SecurityProtocol.forName(protocol),
        config.getString(SaslConfigs.SASL_MECHANISM), JaasContext.loadClientContext(config.values()));
    builder.configure(config.values());
    return builder;
  }

  boolean usesSasl() {
    return sasl != null;
  }

  @Override
  public KafkaChannel buildChannel(String id, SelectionKey key, int maxReceiveSize, MemoryPool shared,
      ChannelMetadataRegistry registry) {
    SourceConnection connection = connections.apply(id);
    return (sasl == null || connection.isProbing() ? transport : sasl).buildChannel(id, key, maxReceiveSize,
        connection.memory(), registry);
  }

  @Override
  public void configure(Map<String, ?> ignored) {
    // The constructor has configured both builders.
  }

  @Override
  public void close() {
    transport.close();
    if (sasl != null) {
      sasl.close();
    }
  }
}
