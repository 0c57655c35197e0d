package io.ottla.common.security;

/** Whether an ACL allows or denies an operation. */
public enum Permission {
  /** The operation is allowed, unless another entry denies it. */
  ALLOW,
  /** The operation is denied, regardless of other entries. */
  DENY
}
