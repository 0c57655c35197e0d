package io.ottla.broker.queue.webhook;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.resolver.NoopAddressResolverGroup;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.records.fetch.RawRecordHeaders;
import io.ottla.broker.records.fetch.StoredJson;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.PeerClient;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.record.PackedRecords;
import io.ottla.common.record.Record;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.ConnectionProvider;
import reactor.netty.resources.LoopResources;

/**
 * Posts records as Standard Webhooks. It connects only to the addresses that {@link Destinations} has checked, follows
 * no redirects, and discards the body of a response. Thread-safe.
 */
public final class WebhookClient implements WebhookSender, AutoCloseable {
  private static final String JSON = "application/json";
  private static final int MAX_RESPONSE_BYTES = 64 * 1024;
  private static final int MAX_HEADER_BYTES = 32 * 1024;
  /** Above the broker's limit for attempts, so that an attempt never waits for another subscription's connection. */
  private static final int MAX_CONNECTIONS = 4096;
  private static final Duration MAX_IDLE = Duration.ofSeconds(4);

  private final Destinations destinations;
  private final LongSupplier wallClock;
  private final Consumer<Result> observer;
  /** Created on first use, because most brokers run no subscription. */
  private @Nullable Transport transport;

  private record Transport(LoopResources loops, ConnectionProvider pool, HttpClient client) {}

  /** @param observer receives the result of every attempt */
  public WebhookClient(Destinations destinations, LongSupplier wallClock, Consumer<Result> observer) {
    this.destinations = destinations;
    this.wallClock = wallClock;
    this.observer = observer;
  }

  private synchronized HttpClient client() {
    if (transport == null) {
      LoopResources loops = PeerClient.loops("webhook", 1);
      ConnectionProvider pool = ConnectionProvider.builder("webhooks").maxConnections(MAX_CONNECTIONS)
          .maxIdleTime(MAX_IDLE).evictInBackground(MAX_IDLE).lifo()
          .disposeInactivePoolsInBackground(Duration.ofMinutes(1), Duration.ofMinutes(1)).build();
      transport = new Transport(loops, pool,
          HttpClient.create(pool).runOn(loops).resolver(NoopAddressResolverGroup.INSTANCE).followRedirect(false)
              .httpResponseDecoder(decoder -> decoder.maxHeaderSize(MAX_HEADER_BYTES))
              .doOnRequest((_, connection) -> connection.addHandlerLast(new InterimResponseFilter())));
    }
    return transport.client();
  }

  @Override
  public Result send(QueueDefinition subscription, Webhook webhook, WebhookContent content, Message message) {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(webhook.timeoutMs());
    Result result = new Result(null, "No connection to the receiver could be opened.", 0);
    try {
      WebhookUrl url = WebhookUrl.parse(webhook.url());
      Record sent = content.sent(message.record());
      byte[] body = Objects.requireNonNullElse(sent.value(), new byte[0]);
      List<InetAddress> addresses = destinations.resolve(url, webhook.timeoutMs());
      // An address that drops packets must leave time for the next address.
      int connectTimeoutMs = webhook.timeoutMs() / Math.min(addresses.size(), 3);
      for (InetAddress address : addresses) {
        HttpClient client = connectedTo(url, address).option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectTimeoutMs)
            .headers(headers -> addHeaders(headers.set("Host", url.authority()), subscription, webhook, content,
                message, sent, body));
        Result answer = post(client, url, body, Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime())));
        if (answer != null) {
          result = answer;
          break;
        }
      }
    } catch (OttlaException | UnknownHostException e) {
      result = new Result(null, String.valueOf(e.getMessage()), 0);
    }
    observer.accept(result);
    return result;
  }

  private HttpClient connectedTo(WebhookUrl url, InetAddress address) throws UnknownHostException {
    // The address carries the URL's host name, against which TLS verifies the certificate.
    InetSocketAddress remote =
        new InetSocketAddress(InetAddress.getByAddress(url.host(), address.getAddress()), url.port());
    HttpClient client = client().remoteAddress(() -> remote);
    return url.secure() ? client.secure() : client;
  }

  private void addHeaders(HttpHeaders headers, QueueDefinition subscription, Webhook webhook, WebhookContent content,
      Message message, Record sent, byte[] body) {
    RawRecordHeaders stored =
        new RawRecordHeaders(content.topic(), message.partition(), PackedRecords.of(List.of(sent)));
    content.headers().forEach(headers::set);
    stored.lines().forEach(line -> headers.add(line.getKey(), line.getValue()));
    if (message.record().value() == null) {
      headers.set("Record-Tombstone", "true");
    }
    String id = "msg_" + subscription.queueId() + "_" + message.partition() + "_" + message.record().offset();
    long nowMs = wallClock.getAsLong();
    long seconds = nowMs / 1000;
    headers.set("Content-Type", content.hasDecodedValue() ? JSON : contentType(stored, body))
        .set("Content-Length", body.length).set("User-Agent", "Ottla/" + MetadataLevel.VERSION).set("webhook-id", id)
        .set("webhook-timestamp", seconds)
        .set("webhook-signature", WebhookSignature.of(webhook.secretsAt(nowMs), id, seconds, body))
        .set("Delivery-Count", message.deliveryCount());
    webhook.customHeaders().forEach(header -> headers.set(header.name(), header.value()));
  }

  /** Returns the stored media type. JSON that curl has labelled with its default, a form, is sent as JSON. */
  private static String contentType(RawRecordHeaders stored, byte[] body) {
    Supplier<String> detected = () -> StoredJson.isJson(body, 0, body.length) ? JSON : "application/octet-stream";
    String type = stored.contentTypeOr(detected);
    return type.equals("application/x-www-form-urlencoded") && detected.get().equals(JSON) ? JSON : type;
  }

  /** Returns the result, or null if no connection could be opened, so that another address may be tried. */
  private @Nullable Result post(HttpClient client, WebhookUrl url, byte[] body, Duration timeout) {
    CompletableFuture<Result> head = new CompletableFuture<>();
    Throwable failure = client.post().uri(url.target()).send(Mono.fromSupplier(() -> Unpooled.wrappedBuffer(body)))
        .response((response, content) -> {
          int status = response.status().code();
          head.complete(new Result(status, "The receiver responded with status " + status + ".",
              RetrySchedule.retryAfterMs(response.responseHeaders().get("Retry-After"), wallClock.getAsLong())));
          // The body is read only so that the connection can be reused.
          return content.scan(0L, (bytes, chunk) -> bytes + chunk.readableBytes())
              .takeUntil(bytes -> bytes >= MAX_RESPONSE_BYTES);
        }).then().timeout(timeout).contextWrite(PeerClient::ignoreLateFailures).toFuture().handle((_, error) -> error)
        .join();
    if (head.isDone()) {
      return head.join();
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof TimeoutException) {
        return new Result(null, "The receiver did not respond in time.", 0);
      }
      if (cause instanceof SSLException) {
        return new Result(null, "The TLS handshake failed. Check the receiver's certificate.", 0);
      }
      if (cause instanceof ConnectException || cause instanceof NoRouteToHostException) {
        return null;
      }
    }
    return new Result(null, "The receiver closed the connection without a valid response.", 0);
  }

  @Override
  public synchronized void close() {
    if (transport != null) {
      transport.pool().dispose();
      transport.loops().dispose();
    }
  }
}
