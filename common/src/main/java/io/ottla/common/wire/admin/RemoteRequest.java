package io.ottla.common.wire.admin;

/** A request about the state of the bucket. Every such request is idempotent, and requires metadata level 4. */
public sealed interface RemoteRequest<R extends AdminResponse> extends AdminRequest<R>
    permits AdoptClusterRequest, CommitRemoteLogsRequest, CompleteRestoreRequest, FinishRemoteDeletionRequest,
    RaiseProducerIdRequest, RestoreTopicRequest {}
