package io.ottla.broker.http.api.queue;

import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.queue.QueueAdmin;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;

/** The statuses and headers that the routes of queues and subscriptions share. */
final class QueueResponses {
  private QueueResponses() {
  }

  static ResponseEntity.BodyBuilder saved(QueueAdmin.Put put, @Nullable String requestedOwner,
      List<String> fieldWarnings) {
    List<String> warnings = new ArrayList<>(fieldWarnings);
    warnings.addAll(put.warnings());
    if (requestedOwner != null && !requestedOwner.equals(put.description().owner())) {
      warnings.add("'owner' is ignored, because only the caller can become the owner.");
    }
    return ResponseEntity.status(put.created() ? HttpStatus.CREATED : HttpStatus.OK)
        .headers(Warnings.headers(warnings));
  }

  /**
   * Returns a warning for each delivery setting that a request has removed by omitting its field.
   *
   * @param hasRateLimit whether the request has the field, even if its value is null; likewise the other parameters
   */
  static List<String> removedSettings(QueueAdmin.Put put, boolean hasOrdering, boolean hasFilter,
      boolean hasRateLimit) {
    QueueDefinition old = put.replaced();
    if (old == null) {
      return List.of();
    }
    List<String> removed = new ArrayList<>();
    if (!hasOrdering && old.settings().ordered()) {
      removed.add("ordering");
    }
    if (!hasFilter && old.settings().filter() != null) {
      removed.add("filter");
    }
    if (!hasRateLimit && old.webhook() != null && old.webhook().rateLimitPerSecond() != null) {
      removed.add("rate_limit_per_second");
    }
    return removed.stream().map(field -> "The " + old.kind().label() + "'s '" + field
        + "' was removed, because the request omits it. To restore it, repeat the request with that field.").toList();
  }

  static ResponseEntity<Void> done(List<String> warnings) {
    return ResponseEntity.noContent().headers(Warnings.headers(warnings)).build();
  }
}
