package io.ottla.benchmarks.micro;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.startup.Tomcat;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.annotation.Bean;
import org.springframework.util.FileSystemUtils;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.support.AnnotationConfigWebApplicationContext;
import org.springframework.web.servlet.DispatcherServlet;
import org.springframework.web.servlet.config.annotation.EnableWebMvc;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;

/**
 * Measures the bare HTTP exchange of a produce request when it is handled by a plain servlet, a functional endpoint or
 * an annotated controller. Tomcat runs on virtual threads, with one client, no filters, no parsing and no log writes.
 * The plain servlet is a lower bound for the cost of any produce request.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 4, time = 5)
@Measurement(iterations = 2, time = 3)
@Fork(1)
public class HandlerBenchmark {
  private static final String TYPE = "application/vnd.kafka.v2+json";
  private static final byte[] RESPONSE_BODY = "{\"offsets\":[{\"partition\":3,\"offset\":0}]}$"
      .getBytes(StandardCharsets.UTF_8);
  private static final int BODY_BYTES = 150;

  @Param({"servlet", "functional", "annotated"})
  public String handler = "";

  private final Tomcat tomcat = new Tomcat();
  private final Socket socket = new Socket();
  private final byte[] received = new byte[4096];
  private byte[] request = {};

  /** A Spring MVC configuration with one functional endpoint and one annotated controller method. */
  @EnableWebMvc
  @RestController
  public static class Mvc {
    @Bean
    RouterFunction<ServerResponse> functional() {
      return RouterFunctions.route().POST("/functional/{topic}", _ -> ServerResponse.ok().build((in, out) -> {
        respond(in, out);
        return null;
      })).build();
    }

    @PostMapping("/annotated/{topic}")
    void annotated(@PathVariable String topic, HttpServletRequest in, HttpServletResponse out) throws IOException {
      respond(in, out);
    }
  }

  private static final class Plain extends HttpServlet {
    private static final long serialVersionUID = 1;

    @Override
    protected void service(HttpServletRequest in, HttpServletResponse out) throws IOException {
      respond(in, out);
    }
  }

  private static void respond(HttpServletRequest in, HttpServletResponse out) throws IOException {
    in.getInputStream().skipNBytes(BODY_BYTES);
    out.setContentType(TYPE);
    out.setContentLength(RESPONSE_BODY.length);
    out.getOutputStream().write(RESPONSE_BODY);
  }

  @Setup
  public void start() throws IOException, LifecycleException {
    LoggingSystem.get(getClass().getClassLoader()).setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.WARN);
    tomcat.setBaseDir(Files.createTempDirectory("ottla-handlers").toString());
    tomcat.setPort(0);
    Connector connector = tomcat.getConnector();
    connector.setProperty("address", "127.0.0.1");
    connector.setProperty("maxKeepAliveRequests", "-1");
    connector.getProtocolHandler().setExecutor(Thread::startVirtualThread);
    AnnotationConfigWebApplicationContext spring = new AnnotationConfigWebApplicationContext();
    spring.register(Mvc.class);
    var context = tomcat.addContext("", null);
    Tomcat.addServlet(context, "plain", new Plain()).addMapping("/servlet/*");
    Tomcat.addServlet(context, "mvc", new DispatcherServlet(spring)).addMapping("/");
    tomcat.start();
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), connector.getLocalPort()));
    socket.setSoTimeout(30_000);
    request = ("POST /" + handler + "/orders HTTP/1.1\r\nHost: localhost\r\nContent-Type: " + TYPE
        + "\r\nContent-Length: "
        + BODY_BYTES + "\r\n\r\n" + "x".repeat(BODY_BYTES)).getBytes(StandardCharsets.UTF_8);
  }

  /** Sends a request and reads up to the response's final {@code $}. An error page has none, which fails the run. */
  @Benchmark
  public int exchange() throws IOException {
    socket.getOutputStream().write(request);
    int length;
    do {
      length = socket.getInputStream().read(received);
    } while (received[length - 1] != '$');
    return length;
  }

  @TearDown
  public void stop() throws IOException, LifecycleException {
    socket.close();
    tomcat.stop();
    tomcat.destroy();
    FileSystemUtils.deleteRecursively(tomcat.getServer().getCatalinaBase());
  }
}
