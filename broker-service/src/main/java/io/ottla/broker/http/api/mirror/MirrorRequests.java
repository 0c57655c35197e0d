package io.ottla.broker.http.api.mirror;

import io.ottla.broker.mirror.MirrorFacade;
import io.ottla.broker.mirror.core.Acceptance;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.TopicName;
import io.ottla.common.metadata.mirror.Mirror;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.validation.constraints.NotNull;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The request bodies of {@link MirrorsController}. */
final class MirrorRequests {
  private static final long DEFAULT_TIMEOUT_MS = 30_000;
  private static final long MAX_TIMEOUT_MS = 3_600_000;
  private static final String ALL = "Selects all topics, instead of `topics`.";
  private static final String DRY_RUN = "Returns the status of the real request, but changes no topic's state.";

  private MirrorRequests() {
  }

  record MirrorDefinition(
      @Schema(description = "The name of a file in the brokers' `mirror.sources.dir`.") @NotNull String source,
      @Schema(description = "Topic names. A trailing `*` matches any suffix.") @NotNull List<@NotNull String> topics,
      @Nullable List<@NotNull String> excludeTopics,
      @Schema(
          description = "The groups whose offsets are copied; by default, all.") @Nullable List<@NotNull String> groups,
      @Nullable List<@NotNull String> excludeGroups) {
    Mirror named(String name) {
      return new Mirror(name, source, "", topics, Objects.requireNonNullElse(excludeTopics, List.of()),
          Objects.requireNonNullElse(groups, List.of("*")), Objects.requireNonNullElse(excludeGroups, List.of()),
          false);
    }
  }

  record MirrorSwitch(@Nullable List<@NotNull String> topics, @Schema(description = ALL) @Nullable Boolean all,
      @Schema(minimum = "1", maximum = "3600000", defaultValue = "30000") @Nullable Long timeoutMs,
      @Schema(description = DRY_RUN, defaultValue = "false") @Nullable Boolean dryRun) {
    MirrorFacade.Selection selection() {
      if (Boolean.TRUE.equals(all) ? topics != null : topics == null || topics.isEmpty()) {
        throw ErrorCode.INCOMPLETE_REQUEST.exception("The request needs either 'topics' or \"all\": true.");
      }
      long timeout = Objects.requireNonNullElse(timeoutMs, DEFAULT_TIMEOUT_MS);
      if (timeout < 1 || timeout > MAX_TIMEOUT_MS) {
        throw ErrorCode.INCOMPLETE_REQUEST.exception("'timeout_ms' must be from 1 to " + MAX_TIMEOUT_MS + ".");
      }
      if (topics != null && topics.size() > Mirror.MAX_PATTERNS) {
        throw ErrorCode.INCOMPLETE_REQUEST.exception("'topics' can have at most " + Mirror.MAX_PATTERNS + " names.");
      }
      (topics == null ? Stream.<String>empty() : topics.stream()).flatMap(topic -> TopicName.problem(topic).stream())
          .findFirst().ifPresent(problem -> {
            throw ErrorCode.INVALID_TOPIC_NAME.exception(problem);
          });
      return new MirrorFacade.Selection(topics, timeout, Boolean.TRUE.equals(dryRun));
    }
  }

  record MirrorPromotion(@Nullable List<@NotNull String> topics, @Schema(description = ALL) @Nullable Boolean all,
      @Schema(minimum = "1", maximum = "3600000", defaultValue = "30000") @Nullable Long timeoutMs,
      @Schema(description = DRY_RUN, defaultValue = "false") @Nullable Boolean dryRun,
      @Schema(description = "The obstacles to accept, each as `KIND:NAME`. A trailing `*` matches any suffix of the "
          + "name.") @Nullable List<@NotNull String> accept,
      @Schema(description = "Accepts `tombstones:*`.",
          defaultValue = "false") @Nullable Boolean acceptMissingTombstones) {
    MirrorFacade.Selection selection() {
      return new MirrorSwitch(topics, all, timeoutMs, dryRun).selection();
    }

    Acceptance acceptance() {
      return Acceptance.parse(Objects.requireNonNullElse(accept, List.of()));
    }
  }
}
