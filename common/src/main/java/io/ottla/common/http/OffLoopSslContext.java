package io.ottla.common.http;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * Computes handshakes on threads of their own. On the event loop, which is Netty's way, the first ones of a process
 * would hold up calls to all other peers, heartbeats too.
 */
final class OffLoopSslContext extends SslContext {
  private final SslContext context;

  OffLoopSslContext(SslContext context) {
    this.context = context;
  }

  @Override
  protected SslHandler newHandler(ByteBufAllocator buffers, String host, int port, boolean startTls) {
    return context.newHandler(buffers, host, port, task -> Thread.ofVirtual().name("tls-handshake").start(task));
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator buffers) {
    return context.newEngine(buffers);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator buffers, String host, int port) {
    return context.newEngine(buffers, host, port);
  }

  @Override
  public boolean isClient() {
    return context.isClient();
  }

  @Override
  public List<String> cipherSuites() {
    return context.cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // there is no other
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return context.applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return context.sessionContext();
  }
}
