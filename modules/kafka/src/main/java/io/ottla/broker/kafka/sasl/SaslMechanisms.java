package io.ottla.broker.kafka.sasl;

import io.ottla.broker.security.Authenticator;
import io.ottla.common.config.Mechanism;
import io.ottla.common.security.ScramMechanism;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Derives the SASL mechanisms from {@code authentication.mechanisms}. */
public final class SaslMechanisms {
  private SaslMechanisms() {
  }

  /** Returns the mechanisms that a listener with SASL offers. */
  public static List<SaslMechanism> of(Set<Mechanism> enabled, Authenticator authenticator) {
    List<SaslMechanism> mechanisms = new ArrayList<>();
    // As over HTTP, API keys are accepted even if passwords are not.
    mechanisms.add(new PlainMechanism(authenticator));
    for (ScramMechanism scram : ScramMechanism.values()) {
      mechanisms.add(new ScramSaslMechanism(scram, authenticator));
    }
    if (enabled.contains(Mechanism.BEARER)) {
      mechanisms.add(new OAuthBearerMechanism(authenticator));
    }
    return List.copyOf(mechanisms);
  }
}
