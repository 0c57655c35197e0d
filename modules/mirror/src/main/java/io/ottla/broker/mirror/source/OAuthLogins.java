package io.ottla.broker.mirror.source;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.oauthbearer.ClientJwtValidator;

/** Prepares Kafka's OAuth login for a source, and describes its failures. Thread-safe. */
final class OAuthLogins {
  static final List<String> FILES = List.of(SaslConfigs.SASL_OAUTHBEARER_ASSERTION_FILE,
      SaslConfigs.SASL_OAUTHBEARER_ASSERTION_PRIVATE_KEY_FILE, SaslConfigs.SASL_OAUTHBEARER_ASSERTION_TEMPLATE_FILE);
  private static final String TIMEOUT_MS = "10000";
  private static final Pattern STATUS = Pattern.compile("response code (\\d{3})");
  private static final Pattern NETWORK_ERROR = Pattern.compile("javax?\\.net\\.(?:ssl\\.)?(\\w+Exception)");

  private OAuthLogins() {
  }

  /** Returns the settings with defaults, and allows the token endpoint and the files that they name. */
  static Map<String, String> prepare(Map<String, String> properties) {
    allow(BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_URLS_CONFIG,
        List.of(SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL), properties);
    allow(BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_FILES_CONFIG, FILES, properties);
    Map<String, String> prepared = new HashMap<>(properties);
    // In a client, the default validator delegates to this one. It cannot be loaded without the library jose4j.
    prepared.putIfAbsent(SaslConfigs.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS, ClientJwtValidator.class.getName());
    prepared.putIfAbsent(SaslConfigs.SASL_LOGIN_CONNECT_TIMEOUT_MS, TIMEOUT_MS);
    prepared.putIfAbsent(SaslConfigs.SASL_LOGIN_READ_TIMEOUT_MS, TIMEOUT_MS);
    return prepared;
  }

  /**
   * Adds values to one of Kafka's allowlists, which are system properties. They protect a process whose clients can
   * choose its login settings. Only the broker's operator can write a source's file.
   */
  private static synchronized void allow(String allowlist, List<String> keys, Map<String, String> properties) {
    System.setProperty(allowlist,
        Stream.concat(Arrays.stream(System.getProperty(allowlist, "").split(",", -1)),
            keys.stream().map(properties::get).filter(Objects::nonNull)).filter(value -> !value.isEmpty()).distinct()
            .collect(Collectors.joining(",")));
  }

  /**
   * Names the cause of a failed login. The message is not quoted, because it can contain the endpoint's response, and
   * therefore a secret or a token.
   *
   * @param message the message of the login's exception, in which JAAS includes the stack trace of the cause
   */
  static String describe(String message) {
    Matcher status = STATUS.matcher(message);
    if (status.find()) {
      return "The token endpoint has responded with status " + status.group(1)
          + ". Check its URL, and the client's id, secret and scope.";
    }
    Matcher network = NETWORK_ERROR.matcher(message);
    return network.find()
        ? "The request to the token endpoint has failed (" + network.group(1) + "). Check its URL, and the ssl.* "
            + "options in sasl.jaas.config."
        : "The login has not received a valid JWT. Check sasl.oauthbearer.* and sasl.login.callback.handler.class.";
  }
}
