package io.ottla.broker.http.api.queue;

import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.queue.QueueAdmin;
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

  static ResponseEntity<Void> done(List<String> warnings) {
    return ResponseEntity.noContent().headers(Warnings.headers(warnings)).build();
  }
}
