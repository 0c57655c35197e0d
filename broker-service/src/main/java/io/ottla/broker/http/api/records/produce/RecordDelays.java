package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.queue.core.DeliverAt;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.record.Header;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts the delay that a producer specifies to the record header that queues and subscriptions honor. */
public record RecordDelays(BrokerView cluster, String topic) {
  /**
   * Returns the header for a delay or a delivery time, or null if neither is given.
   *
   * @throws OttlaException 422 if both are given, or if the delay is negative or outlasts the record
   */
  @Nullable
  Header header(@Nullable Long delayMs, @Nullable Long deliverAtMs) {
    if (delayMs == null && deliverAtMs == null) {
      return null;
    }
    if (delayMs != null && deliverAtMs != null) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("A record can have a delay or a delivery time, but not both.");
    }
    long nowMs = cluster.scheduleTimeMs();
    long waitMs = delayMs != null ? delayMs : Math.max(0, Objects.requireNonNull(deliverAtMs) - nowMs);
    if (waitMs < 0 || waitMs > QueueSettings.MAX_DELAY_MS) {
      throw ErrorCode.INCOMPLETE_REQUEST
          .exception("A record's delay must be from 0 to " + QueueSettings.MAX_DELAY_MS + " ms (7 days).");
    }
    MetadataImage image = cluster.image();
    if (image.topic(topic).map(image::settings)
        .filter(settings -> settings.deletes() && settings.retentionMs() >= 0 && waitMs > settings.retentionMs())
        .isPresent()) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("A record's delay exceeds the topic's retention.ms, so the record "
          + "could be deleted before it is delivered.");
    }
    return DeliverAt.header(deliverAtMs != null ? deliverAtMs : nowMs + waitMs);
  }
}
