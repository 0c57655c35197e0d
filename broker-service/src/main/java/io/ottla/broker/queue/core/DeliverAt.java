package io.ottla.broker.queue.core;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ottla.common.record.Header;
import java.util.List;

/** The record header that delays a record for queues and subscriptions: milliseconds since the epoch, as text. */
public final class DeliverAt {
  public static final String HEADER = "ottla-deliver-at";

  private DeliverAt() {
  }

  public static Header header(long epochMs) {
    return new Header(HEADER, Long.toString(epochMs).getBytes(US_ASCII));
  }

  /** Returns the time in the record's last such header, or 0 if there is none or it is not a number. */
  public static long of(List<Header> headers) {
    for (int i = headers.size() - 1; i >= 0; i--) {
      byte[] value = headers.get(i).value();
      if (value != null && headers.get(i).key().equals(HEADER)) {
        try {
          return Math.max(0, Long.parseLong(new String(value, US_ASCII).strip()));
        } catch (NumberFormatException e) {
          return 0;
        }
      }
    }
    return 0;
  }
}
