package io.ottla.cluster.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.kit.Http;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * A user without ACLs and a client without credentials try to read and write. No broker may serve them, even if it has
 * just started, has lost its disk, or cannot reach the controllers.
 */
final class UnauthorizedWorkload implements Workload {
  /** Admission control rejects a write with this code before the broker authenticates it. */
  private static final int OVERLOADED = 42902;

  private final WorkloadContext context;
  private final Http anonymous;
  private final AtomicLong denied = new AtomicLong();

  UnauthorizedWorkload(WorkloadContext context) {
    this.context = context;
    anonymous = new Http(context.run().cluster().account("", ""));
  }

  @Override
  public void start() {
    context.threads().startProducer("unauthorized", random -> attempt(context.http(), 403, random));
    context.threads().startProducer("unauthenticated", random -> attempt(anonymous, 401, random));
  }

  /** If a write is stored despite an error, the history's checker reports a record that was never sent. */
  private void attempt(Http http, int expected, Random random) {
    String url = context.api(random).base() + "/topics/orders/partitions/" + random.nextInt(3);
    Duration timeout = context.run().options().requestTimeout();
    Result result = random.nextBoolean() ? http.get(url + "/records?offset=0", "*/*", timeout)
        : http.post(url, "application/json", "{\"records\":[{\"value\":\"unauthorized\"}]}", timeout);
    if (result instanceof Result.Responded(Reply reply) && reply.status() != 503 && reply.errorCode() != OVERLOADED) {
      assertThat(reply.status()).as(reply.text()).isEqualTo(expected);
      denied.incrementAndGet();
    }
    context.threads().pace(random, 800);
  }

  @Override
  public BooleanSupplier progress() {
    return Workload.growth(denied::get, 1);
  }

  @Override
  public String check() {
    return denied + " requests denied";
  }
}
