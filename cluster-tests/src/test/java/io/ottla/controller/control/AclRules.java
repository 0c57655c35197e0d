package io.ottla.controller.control;

import io.ottla.common.error.OttlaException;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclMistakes;

/** Gives other packages' tests the rules that a new ACL of the REST API must meet. */
public final class AclRules {
  private AclRules() {
  }

  public static boolean accepts(Acl acl) {
    try {
      SecurityRules.check(acl);
      return AclMistakes.of(acl).isEmpty();
    } catch (OttlaException e) {
      return false;
    }
  }
}
