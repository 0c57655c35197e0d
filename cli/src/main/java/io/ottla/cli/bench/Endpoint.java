package io.ottla.cli.bench;

import io.ottla.cli.security.ClientCredentials;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.io.support.ClassicRequestBuilder;

/** A server's address and credentials, and a factory for requests to that server. */
record Endpoint(InetSocketAddress address, String path, boolean tls, ClientCredentials credentials) {
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;

  static Endpoint of(URI url, ClientCredentials credentials) {
    boolean tls = "https".equals(url.getScheme());
    int port = url.getPort() >= 0 ? url.getPort() : tls ? HTTPS_PORT : HTTP_PORT;
    String path = url.getRawPath() == null ? "" : url.getRawPath().replaceFirst("/+$", "");
    return new Endpoint(new InetSocketAddress(url.getHost(), port), path, tls, credentials);
  }

  String name() {
    return address.getHostString() + ":" + address.getPort();
  }

  ClassicHttpRequest get(String resource, String accept) {
    return request("GET", resource).addHeader("Accept", accept).build();
  }

  ClassicHttpRequest post(String resource, String contentType, String body) {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    return request("POST", resource).addHeader("Content-Type", contentType)
        .addHeader("Content-Length", Integer.toString(bytes.length)).setEntity(bytes, null).build();
  }

  private ClassicRequestBuilder request(String method, String resource) {
    ClassicRequestBuilder request = ClassicRequestBuilder.create(method).setPath(path + resource)
        .addHeader("Host", name());
    String authorization = credentials.authorization();
    return authorization == null ? request : request.addHeader("Authorization", authorization);
  }
}
