package io.ottla.common.wire.admin;

/** A request about the state of the bucket. Every such request is idempotent. */
public sealed interface RemoteRequest<R extends AdminResponse> extends AdminRequest<R>
    permits AdoptClusterRequest, CommitRemoteLogsRequest, CompleteRestoreRequest, FinishRemoteDeletionRequest,
    RaiseProducerIdRequest, RestoreTopicRequest {}
