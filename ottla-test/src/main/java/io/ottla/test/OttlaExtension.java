package io.ottla.test;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit 5 and 6 extension that runs an {@link OttlaCluster}.
 *
 * <pre>
 * &#64;RegisterExtension
 * static final OttlaExtension OTTLA = OttlaExtension.singleNode();
 * </pre>
 *
 * <p>
 * The cluster starts before the first test, or earlier if an address is requested, so the order of extensions does not
 * matter. An extension in a static field stops its cluster after the test class, and an extension in an instance field
 * stops its cluster after each test.
 *
 * <p>
 * The cluster instead runs until the JVM exits if the extension is {@link #shared}, or if it is in a static field and
 * the test class has a method with Spring's {@code DynamicPropertySource} annotation. Spring caches the application
 * context of such a class, with the cluster's addresses, for later classes.
 */
public final class OttlaExtension
    implements
      BeforeAllCallback,
      BeforeEachCallback,
      AfterEachCallback,
      AfterAllCallback {
  private static final String DYNAMIC_PROPERTY_SOURCE = "org.springframework.test.context.DynamicPropertySource";

  private final OttlaCluster.Builder builder;
  /** The unique ids of the running test classes and methods that use the cluster. */
  private final Set<String> users = new HashSet<>();
  private boolean shared;
  private @Nullable OttlaCluster cluster;

  private OttlaExtension(OttlaCluster.Builder builder) {
    this.builder = builder;
  }

  /** Returns an extension for {@link OttlaCluster#singleNode}. */
  public static OttlaExtension singleNode() {
    return of(OttlaCluster.singleNode());
  }

  /** Returns an extension for {@link OttlaCluster#threeBrokers}. */
  public static OttlaExtension threeBrokers() {
    return of(OttlaCluster.threeBrokers());
  }

  /** Returns an extension for a cluster with further options. */
  public static OttlaExtension of(OttlaCluster.Builder builder) {
    return new OttlaExtension(builder);
  }

  /** Sets a node setting, such as {@code num.partitions}, on every node. */
  public synchronized OttlaExtension withSetting(String name, String value) {
    if (cluster != null) {
      throw new IllegalStateException("Cannot set " + name + ", because the cluster has already started.");
    }
    builder.withSetting(name, value);
    return this;
  }

  /** Keeps the cluster and its data until the JVM exits, so that several test classes can use it. */
  public synchronized OttlaExtension shared() {
    shared = true;
    return this;
  }

  /** Returns the cluster, for example to kill a broker. Starts the cluster if it is not running. */
  public synchronized OttlaCluster cluster() {
    if (cluster == null) {
      cluster = builder.start();
    }
    return cluster;
  }

  /** Returns the value for a Kafka client's {@code bootstrap.servers}. */
  public String bootstrapServers() {
    return cluster().bootstrapServers();
  }

  /** Returns the base URL of the first broker's REST API, without a trailing slash. */
  public String httpUrl() {
    return cluster().httpUrl();
  }

  /** Returns the value for a serializer's {@code schema.registry.url}. */
  public String schemaRegistryUrl() {
    return cluster().schemaRegistryUrl();
  }

  /** Returns the base URLs of all brokers. */
  public List<String> httpUrls() {
    return cluster().httpUrls();
  }

  @Override
  public synchronized void beforeAll(ExtensionContext context) {
    shared |= hasDynamicPropertySource(context.getRequiredTestClass());
    acquire(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    acquire(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    release(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    release(context);
  }

  private synchronized void acquire(ExtensionContext context) {
    users.add(context.getUniqueId());
    cluster();
  }

  private synchronized void release(ExtensionContext context) {
    users.remove(context.getUniqueId());
    if (users.isEmpty() && !shared && cluster != null) {
      OttlaCluster stopping = cluster;
      cluster = null;
      stopping.close();
    }
  }

  /** Compares the annotation's name, because Spring may not be on the class path. */
  private static boolean hasDynamicPropertySource(@Nullable Class<?> type) {
    return type != null
        && (Arrays.stream(type.getDeclaredMethods()).flatMap(method -> Arrays.stream(method.getAnnotations()))
            .anyMatch(annotation -> annotation.annotationType().getName().equals(DYNAMIC_PROPERTY_SOURCE))
            || hasDynamicPropertySource(type.getSuperclass())
            || Arrays.stream(type.getInterfaces()).anyMatch(OttlaExtension::hasDynamicPropertySource));
  }
}
