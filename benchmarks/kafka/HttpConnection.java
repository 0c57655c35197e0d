import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** A minimal blocking HTTP/1.1 client for JSON on one keep-alive connection, which leaves the CPUs to the brokers. */
final class HttpConnection implements Closeable {
  private static final int TIMEOUT_MS = 90_000;
  private static final String CONTENT_LENGTH = "content-length:";

  private final String host;
  private final Socket socket;
  private final InputStream in;

  HttpConnection(URI url) throws IOException {
    host = url.getAuthority();
    socket = new Socket(url.getHost(), url.getPort());
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MS);
    in = new BufferedInputStream(socket.getInputStream());
  }

  /** Sends a request, which must succeed, and returns the body of its response. */
  byte[] request(String method, String path, String body) throws IOException {
    send(method, path, body);
    return response();
  }

  /** @param body JSON in ASCII */
  void send(String method, String path, String body) throws IOException {
    send(method, path, "Content-Type: application/json", body);
  }

  /** @param headers header lines that are separated by CRLF, including Content-Type */
  void send(String method, String path, String headers, String body) throws IOException {
    socket.getOutputStream().write((method + " " + path + " HTTP/1.1\r\nHost: " + host + "\r\n" + headers
        + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body).getBytes(StandardCharsets.US_ASCII));
  }

  boolean hasResponse() throws IOException {
    return in.available() > 0;
  }

  byte[] response() throws IOException {
    String status = line();
    int length = -1;
    for (String header = line(); !header.isEmpty(); header = line()) {
      if (header.toLowerCase(Locale.ROOT).startsWith(CONTENT_LENGTH)) {
        length = Integer.parseInt(header.substring(CONTENT_LENGTH.length()).strip());
      }
    }
    byte[] body = status.startsWith("HTTP/1.1 204") ? new byte[0] : length < 0 ? chunks() : in.readNBytes(length);
    if (!status.startsWith("HTTP/1.1 2")) {
      throw new IOException(host + " returned " + status + ": " + new String(body, StandardCharsets.UTF_8));
    }
    return body;
  }

  private byte[] chunks() throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    int size;
    do {
      size = Integer.parseInt(line(), 16);
      body.write(in.readNBytes(size));
      line();
    } while (size > 0);
    return body.toByteArray();
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException(host + " closed the connection");
      }
      line.append((char) next);
    }
    return line.toString().stripTrailing();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
