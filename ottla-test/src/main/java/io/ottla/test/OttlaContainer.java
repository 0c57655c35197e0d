package io.ottla.test;

import com.github.dockerjava.api.command.InspectContainerResponse;
import java.time.Duration;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/**
 * A Testcontainers container with one Ottla node, which is both the controller and the broker. It works with
 * Testcontainers 1.21 and 2, and needs no Java 25 on the host.
 *
 * <pre>
 * &#64;Container
 * static final OttlaContainer OTTLA = new OttlaContainer("ottla:dev");
 * </pre>
 */
public class OttlaContainer extends GenericContainer<OttlaContainer> {
  /** The port of the REST API and the web console inside the container. */
  public static final int HTTP_PORT = 8082;
  /** The port of the Kafka listener inside the container. */
  public static final int KAFKA_PORT = 9092;

  private static final String ADDRESS_FILE = "/tmp/advertised-kafka-address";
  /** The node must advertise its mapped port, which Docker assigns only when the container starts. */
  private static final String ENTRYPOINT = "until [ -s " + ADDRESS_FILE + " ]; do sleep 0.1; done; "
      + "export ADVERTISED_KAFKA_ADDRESS=\"${ADVERTISED_KAFKA_ADDRESS:-$(cat " + ADDRESS_FILE + ")}\"; "
      + "exec /opt/ottla/bin/start \"$@\"";

  private final NodeSettings settings = new NodeSettings();

  /** Creates a container from an image that was built from Ottla's Dockerfile, such as {@code ottla:dev}. */
  public OttlaContainer(String image) {
    this(DockerImageName.parse(image));
  }

  /** Creates a container from an image that was built from Ottla's Dockerfile. */
  public OttlaContainer(DockerImageName image) {
    super(image);
    addExposedPorts(HTTP_PORT, KAFKA_PORT);
    withCreateContainerCmdModifier(command -> command.withEntrypoint("/bin/sh", "-c", ENTRYPOINT, "ottla"));
    setWaitStrategy(new ReadinessWait(this::getHttpUrl).withStartupTimeout(Duration.ofMinutes(2)));
    applySettings();
  }

  /** Sets a node setting, such as {@code num.partitions}. */
  public OttlaContainer withSetting(String name, String value) {
    settings.put(name, value);
    applySettings();
    return this;
  }

  /** Returns the value for {@code bootstrap.servers} of a Kafka client in the test's JVM. */
  public String getBootstrapServers() {
    return address(KAFKA_PORT);
  }

  /** Returns the base URL of the REST API, without a trailing slash. */
  public String getHttpUrl() {
    return "http://" + address(HTTP_PORT);
  }

  /** Returns the value for {@code schema.registry.url} of a serializer in the test's JVM. */
  public String getSchemaRegistryUrl() {
    return getHttpUrl();
  }

  @Override
  protected void containerIsStarting(InspectContainerResponse container) {
    copyFileToContainer(Transferable.of(getBootstrapServers()), ADDRESS_FILE);
  }

  private void applySettings() {
    setCommand(settings.arguments("--").toArray(String[]::new));
  }

  private String address(int port) {
    String host = getHost();
    return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + getMappedPort(port);
  }
}
