package io.ottla.common.wire.admin;

import io.ottla.common.error.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The response to a {@link CommitRemoteLogsRequest}, with one result per commit in request order. */
public record CommitRemoteLogsResponse(List<Result> results, long metadataIndex) implements AdminResponse {
  /** @param error null if the commit was accepted; INVALID_UPDATE_VERSION if its manifest or generation is outdated */
  public record Result(@Nullable ErrorCode error, @Nullable String message) {
    public static final Result ACCEPTED = new Result(null, null);
  }
}
