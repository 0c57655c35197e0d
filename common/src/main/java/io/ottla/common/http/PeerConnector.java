package io.ottla.common.http;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.URI;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.http.client.reactive.ClientHttpResponse;
import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.http.client.HttpClient;

/** Connects to one peer, with TLS if this node has a certificate. URLs always use {@code http}. Thread-safe. */
final class PeerConnector implements ClientHttpConnector {
  private final HttpClient http;
  private final String peer;
  private final NodeCredentials credentials;
  private final ClientHttpConnector plain;
  private volatile @Nullable Encrypted encrypted;

  /** A TLS connector, and the SSL context with the certificate that it presents to the peer. */
  private record Encrypted(SslContext certificate, ClientHttpConnector connector) {}

  PeerConnector(HttpClient http, String peer, NodeCredentials credentials) {
    this.http = http;
    this.peer = peer;
    this.credentials = credentials;
    this.plain = new ReactorClientHttpConnector(http);
  }

  @Override
  public Mono<ClientHttpResponse> connect(HttpMethod method, URI uri,
      Function<? super ClientHttpRequest, Mono<Void>> request) {
    SslContext certificate = credentials.tlsWith(peer);
    if (certificate == null) {
      return plain.connect(method, uri, request);
    }
    URI secure = URI.create(uri.toString().replaceFirst("^http:", "https:"));
    AtomicBoolean sent = new AtomicBoolean();
    return with(certificate).connect(method, secure, toPeer -> {
      Connection connection = toPeer.getNativeRequest();
      if (hasExpired(connection, Objects.requireNonNull(credentials.tls()))) {
        var _ = connection.channel().close();
        return Mono.error(Tls.peerExpired());
      }
      sent.set(true);
      return request.apply(toPeer);
    }).onErrorResume(failure -> {
      SSLException handshake = handshakeFailure(failure);
      return handshake != null && credentials.handshakeFailed(peer, handshake) && !sent.get()
          ? plain.connect(method, uri, request)
          : Mono.error(failure);
    });
  }

  /** Returns whether the certificate that the peer has presented on this connection has expired. */
  static boolean hasExpired(Connection connection, Tls tls) {
    SslHandler secured = connection.channel().pipeline().get(SslHandler.class);
    return secured != null && tls.expiryCheck(Tls.peerChain(secured.engine().getSession())).getAsBoolean();
  }

  private ClientHttpConnector with(SslContext certificate) {
    Encrypted current = encrypted;
    if (current == null || !current.certificate().equals(certificate)) {
      current = new Encrypted(certificate,
          new ReactorClientHttpConnector(http.secure(spec -> spec.sslContext(certificate))));
      encrypted = current;
    }
    return current.connector();
  }

  private static @Nullable SSLException handshakeFailure(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SSLException handshake) {
        return handshake;
      }
    }
    return null;
  }
}
