package io.ottla.common.security.node;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/** Why a call is refused. */
public enum Refusal {
  /** The caller shows nothing. */
  NO_CREDENTIAL,
  /** It has another secret, or something was changed on the way. */
  BAD_MAC,
  /** It is of another cluster. */
  CLUSTER_ID,
  /** The same request came before. */
  REPLAY,
  /** Its certificate is for another node. */
  CERTIFICATE,
  /** A broker asks for what only controllers may do. */
  ROLE,
  /** This node has started since, or the session was too old; the caller begins another one. */
  UNKNOWN_SESSION;

  /** Those that do not happen while all is well. */
  public static final Set<Refusal> COUNTED = Collections.unmodifiableSet(EnumSet.range(NO_CREDENTIAL, ROLE));
}
