package io.ottla.common.wire.admin;

import org.jspecify.annotations.Nullable;

/** A change to the schema registry. Its {@code toString} is the entry for the audit log. */
public sealed interface RegistryRequest<R extends AdminResponse> extends AdminRequest<R>
    permits AlterRegistryConfigRequest, AlterRegistryModeRequest, DeleteSubjectRequest, RaiseSchemaIdRequest,
    RegisterSchemaRequest {
  /** Returns the subject to change, or null for the global settings. */
  @Nullable
  String subject();
}
