package io.ottla.cli.bench;

import io.ottla.cli.security.Login;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/** A server to load: where it is, who asks it, and how a request to it reads. */
record Endpoint(InetSocketAddress address, String path, boolean talksTls, Login login) {
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;

  static Endpoint of(URI url, Login login) {
    boolean tls = "https".equals(url.getScheme());
    int port = url.getPort() >= 0 ? url.getPort() : tls ? HTTPS_PORT : HTTP_PORT;
    String path = url.getRawPath() == null ? "" : url.getRawPath().replaceFirst("/+$", "");
    return new Endpoint(new InetSocketAddress(url.getHost(), port), path, tls, login);
  }

  /** What goes over a channel to it, which still waits. */
  Wire over(SocketChannel channel) throws IOException {
    return talksTls ? TlsWire.over(channel, login.trust(), address) : new Wire.Plain(channel);
  }

  /** For messages. */
  String name() {
    return address.getHostString() + ":" + address.getPort();
  }

  ByteBuffer request(String method, String resource, String header, String body) {
    String authorization = login.authorization();
    byte[] bytes = (method + " " + path + resource + " HTTP/1.1\r\nHost: " + name() + "\r\n" + header
        + (authorization == null ? "" : "\r\nAuthorization: " + authorization)
        + (body.isEmpty() ? "" : "\r\nContent-Length: " + body.length()) + "\r\n\r\n" + body)
        .getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocateDirect(bytes.length).put(bytes).flip();
  }
}
