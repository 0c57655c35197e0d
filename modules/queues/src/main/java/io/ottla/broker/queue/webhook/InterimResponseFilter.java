package io.ottla.broker.queue.webhook;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.util.ReferenceCountUtil;

/**
 * Drops the 1xx responses to one request. Reactor Netty would take 103 (Early Hints) for the final response, and could
 * then attribute the real one to the next request on the connection.
 */
final class InterimResponseFilter extends ChannelInboundHandlerAdapter {
  private static final int MAX_INTERIM_RESPONSES = 8;

  private int interimResponses;
  private boolean dropping;
  private boolean closed;

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // closing the connection fails the request
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpResponse response && !closed) {
      dropping = response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
      closed = dropping && (++interimResponses > MAX_INTERIM_RESPONSES || response.decoderResult().isFailure()
          || response.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS));
      if (closed) {
        context.close();
      }
    }
    if (dropping) {
      ReferenceCountUtil.release(message);
      context.read(); // the connection reads only on demand, and no later handler sees this message
    } else {
      context.fireChannelRead(message);
    }
  }
}
