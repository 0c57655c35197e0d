package io.ottla.common.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The SCRAM credentials of a {@link SecurityImage}.
 *
 * @param seed the cluster's random secret for decoy credentials and the keys of console sessions, which backups omit;
 *     empty until the active controller has stored it
 */
public record ScramImage(String seed, TreePMap<ScramCredential.Id, ScramCredential> credentials) {
  public static final ScramImage EMPTY = new ScramImage("", TreePMap.empty());

  /** Returns the credentials that are derived from the user's passwords, as opposed to API keys. */
  public List<ScramCredential> ofUser(String user) {
    return of(user, null);
  }

  public List<ScramCredential> ofKey(ApiKey key) {
    return of(key.user(), key.id());
  }

  private List<ScramCredential> of(String user, @Nullable String keyId) {
    return Arrays.stream(ScramMechanism.values())
        .map(mechanism -> credentials.get(new ScramCredential.Id(user, keyId, mechanism))).filter(Objects::nonNull)
        .toList();
  }

  /**
   * Returns a stand-in for a credential that does not exist, like PostgreSQL's mock authentication. Its salt is the
   * same on every broker and after a restart, so a client cannot distinguish it from a stored salt.
   */
  public ScramCredential decoy(String name, ScramMechanism mechanism) {
    byte[] key = (mechanism.saslName() + seed).getBytes(UTF_8);
    byte[] random = ScramMechanism.SCRAM_SHA_256.hmac(key, name.getBytes(UTF_8));
    return ScramCredential.of(new ScramCredential.Id(name, null, mechanism), ScramCredential.saltOf(random),
        ScramCredential.MIN_ITERATIONS, random);
  }

  public ScramImage with(ScramCredential credential) {
    return new ScramImage(seed, credentials.plus(credential.id(), credential));
  }

  public ScramImage without(List<ScramCredential> removed) {
    return new ScramImage(seed, credentials.minusAll(removed.stream().map(ScramCredential::id).toList()));
  }

  /** Omits the seed, because this text may be logged. */
  @Override
  public String toString() {
    return "ScramImage" + credentials.values();
  }
}
