package io.ottla.broker.remote.s3;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * Lets a timeout end a request whose body the server does not read. A socket has no write timeout, and closing a TLS
 * socket waits for the blocked write. Each body is therefore sent by a virtual thread, whose interrupt closes the
 * connection.
 */
record AbortableUploads(SdkHttpClient client) implements SdkHttpClient {
  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    ExecutableHttpRequest prepared = client.prepareRequest(request);
    if (request.contentStreamProvider().isEmpty()) {
      return prepared;
    }
    FutureTask<HttpExecuteResponse> exchange = new FutureTask<>(prepared);
    return new ExecutableHttpRequest() {
      @Override
      public HttpExecuteResponse call() throws IOException {
        resolve(request.httpRequest().host());
        Thread.ofVirtual().name("bucket-upload").start(exchange);
        try {
          return exchange.get();
        } catch (ExecutionException e) {
          throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (InterruptedException e) {
          abort();
          Thread.currentThread().interrupt();
          throw new InterruptedIOException("The upload was interrupted");
        } catch (CancellationException e) {
          throw new InterruptedIOException("The upload was aborted");
        }
      }

      @Override
      public void abort() {
        if (!exchange.cancel(true)) {
          prepared.abort();
        }
      }
    };
  }

  /** Fills the JDK's cache, because a slow lookup on a virtual thread blocks a carrier that client requests need. */
  private static void resolve(String host) {
    try {
      var _ = InetAddress.getAllByName(host);
    } catch (UnknownHostException e) {
      // The request reports the failure, unless a proxy resolves the name.
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
