package io.ottla.cli.bench;

import java.util.UUID;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.jspecify.annotations.Nullable;

/** A decorator that adds a unique {@code Idempotency-Key} to each request of a produce script. */
final class IdempotentScript implements Script {
  private final ProduceScript requests;
  private final String prefix = UUID.randomUUID() + "-";
  private long sequence;

  IdempotentScript(ProduceScript requests) {
    this.requests = requests;
  }

  @Override
  public Endpoint server() {
    return requests.server();
  }

  @Override
  public @Nullable ClassicHttpRequest next() {
    ClassicHttpRequest shared = requests.next();
    if (shared == null)
      return null;
    // Other connections send the same request object, so the key goes into a copy.
    ClassicHttpRequest copy = new BasicClassicHttpRequest(shared.getMethod(), null, null, shared.getPath());
    copy.setHeaders(shared.getHeaders());
    copy.addHeader("Idempotency-Key", prefix + sequence++);
    copy.setEntity(shared.getEntity());
    return copy;
  }

  @Override
  public int verify(Response response) {
    return requests.verify(response);
  }

  @Override
  public boolean toleratesOverload() {
    return requests.toleratesOverload();
  }
}
