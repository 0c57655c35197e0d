package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Access for Kafka clients outside Kubernetes: the chart's value kafkaExternal, and the component kafka-external. */
@EnabledIf("io.ottla.deploy.Rendering#toolsAreThere")
@Tag("operations")
class KubernetesExternalTest {
  static final String TEMPLATE = "ottla/external-template";
  private static final String POD = "statefulset.kubernetes.io/pod-name";
  private static final String DNS = "external-dns.alpha.kubernetes.io/hostname";
  private static final String NAMES = "host: 'b{id}.site101.example.com', bootstrapHost: kafka.example.com";
  private static final String NODE_PORT = "type: nodeport";
  private static final String LOAD_BALANCER = "type: loadbalancer, " + NAMES;
  private static final String TLS_ROUTE = "type: tlsroute, parentRefs: [{name: edge, sectionName: kafka}], " + NAMES;

  @TempDir
  private Path directory = Path.of(".");

  /** Renders the chart. The Kubernetes model has no class for a TLSRoute, so routes are only among the documents. */
  private Rendering chart(String values) throws IOException {
    Path file = Files.writeString(directory.resolve("values.yaml"), "{nodeSecrets: true, " + values + "}");
    List<JsonNode> documents = StrictManifests.documents(Rendering.chart(List.of(file.toString())));
    String known = documents.stream().filter(one -> !one.path("kind").asString().equals("TLSRoute"))
        .map(JsonNode::toString).collect(Collectors.joining("\n---\n"));
    return new Rendering(values, documents, StrictManifests.read(known));
  }

  private Rendering secure(String external) throws IOException {
    return chart("tls: true, login: true, kafkaExternal: {" + external + "}");
  }

  private static Service service(Rendering rendering, String name) {
    return rendering.all(Service.class).stream().filter(one -> one.getMetadata().getName().equals(name)).findFirst()
        .orElseThrow();
  }

  private static List<JsonNode> named(Rendering rendering, String name) {
    return rendering.documents().stream().filter(one -> one.at("/metadata/name").asString().equals(name)).toList();
  }

  private static NetworkPolicyIngressRule ingress(Rendering rendering) {
    return rendering.all(NetworkPolicy.class).stream()
        .filter(one -> one.getMetadata().getName().equals("broker-external")).findFirst().orElseThrow().getSpec()
        .getIngress().getFirst();
  }

  /** Returns the listeners that the image's start script is told to advertise in the pod broker-102. */
  private static String advertised(Rendering rendering) throws Exception {
    List<String> command = rendering.container("broker").getCommand();
    if (command.isEmpty()) {
      return Objects.requireNonNull(rendering.environment().get("EXTRA_ADVERTISED_LISTENERS"));
    }
    ProcessBuilder builder = new ProcessBuilder(command.stream()
        .map(word -> word.replace("$$", "$").replace("/opt/ottla/bin/start", "printenv EXTRA_ADVERTISED_LISTENERS"))
        .toList());
    builder.environment().putAll(rendering.environment());
    return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {NODE_PORT + " | 192.0.2.7:30102",
      NODE_PORT + ", basePort: null, host: null, externalTrafficPolicy: null | 192.0.2.7:30102",
      NODE_PORT + ", basePort: 32000, host: localhost | localhost:32102",
      NODE_PORT + ", basePort: 30950 | 192.0.2.7:31052",
      NODE_PORT + ", basePort: 31500, " + NAMES + " | b102.site101.example.com:31602",
      LOAD_BALANCER + " | b102.site101.example.com:9094", TLS_ROUTE + " | b102.site101.example.com:443"})
  void aBrokerAdvertisesTheAddressOfItsOwnService(String external, String address) throws Exception {
    Rendering rendering = secure(external);
    assertThat(advertised(rendering))
        .isEqualTo("KAFKA://broker-102.broker-internal.logs.svc:9092,KAFKA_EXTERNAL://" + address);
    assertThat(rendering.container("controller").getCommand()).isEmpty();
    Service service = service(rendering, "broker-102-external");
    assertThat(service.getSpec().getSelector()).containsEntry(POD, "broker-102");
    assertThat(service.getSpec().getPublishNotReadyAddresses()).isTrue();
    assertThat(service.getSpec().getPorts()).singleElement().satisfies(port -> {
      assertThat(port.getPort()).isEqualTo(9094);
      assertThat(rendering.container("broker").getPorts())
          .anyMatch(one -> one.getName().equals(port.getTargetPort().getStrVal()) && one.getContainerPort() == 9094);
      assertThat(port.getNodePort())
          .isEqualTo(external.startsWith(NODE_PORT) ? Integer.valueOf(address.replaceAll(".*:", "")) : null);
    });
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {NODE_PORT + " | NodePort | Local | 30000",
      NODE_PORT + ", basePort: 31500, externalTrafficPolicy: Cluster | NodePort | Cluster | 31500",
      LOAD_BALANCER + " | LoadBalancer | Local |", TLS_ROUTE + " | ClusterIP | |"})
  void clientsBootstrapAtAnyReadyBroker(String external, String type, String policy, Integer nodePort)
      throws IOException {
    Rendering rendering = secure(external);
    var bootstrap = service(rendering, "ottla-kafka-external").getSpec();
    assertThat(bootstrap.getSelector()).isEqualTo(rendering.set("broker").getSpec().getSelector().getMatchLabels());
    assertThat(bootstrap.getPublishNotReadyAddresses()).isNull();
    assertThat(bootstrap.getPorts().getFirst().getNodePort()).isEqualTo(nodePort);
    assertThat(rendering.all(Service.class)).filteredOn(one -> one.getMetadata().getName().endsWith("-external"))
        .hasSize(4).allSatisfy(service -> {
          assertThat(service.getSpec().getType()).isEqualTo(type);
          assertThat(service.getSpec().getExternalTrafficPolicy()).isEqualTo(policy);
        });
    assertThat(ingress(rendering).getFrom()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"ottla-kafka-external, kafka.example.com", "broker-103-external, b103.site101.example.com"})
  void aRouteLeadsFromEachNameToItsService(String name, String host) throws IOException {
    assertThat(named(secure(TLS_ROUTE), name)).filteredOn(one -> one.path("kind").asString().equals("TLSRoute"))
        .extracting(route -> route.path("spec")).isEqualTo(StrictManifests.documents("""
            parentRefs: [{name: edge, sectionName: kafka}]
            hostnames: [%s]
            rules: [{backendRefs: [{name: %s, port: 9094}]}]
            """.formatted(host, name)));
  }

  @Test
  void eachLoadBalancerGetsItsOwnNameAndAnnotations() throws IOException {
    Rendering rendering = secure(LOAD_BALANCER + ", annotations: {internal: true, name: 'ottla-{id}'}");
    assertThat(service(rendering, "broker-103-external").getMetadata().getAnnotations())
        .containsAllEntriesOf(Map.of(DNS, "b103.site101.example.com", "internal", "true", "name", "ottla-103"));
    assertThat(service(rendering, "ottla-kafka-external").getMetadata().getAnnotations())
        .containsAllEntriesOf(Map.of(DNS, "kafka.example.com", "internal", "true")).doesNotContainKey("name");
  }

  @Test
  void sourceRangesRestrictNodePortsAndLoadBalancers() throws IOException {
    String ranges = ", sourceRanges: [192.0.2.0/24, '2001:db8::/32']";
    assertThat(ingress(secure(NODE_PORT + ranges)).getFrom()).extracting(from -> from.getIpBlock().getCidr())
        .containsExactly("192.0.2.0/24", "2001:db8::/32");
    assertThat(secure(LOAD_BALANCER + ranges).all(Service.class))
        .filteredOn(one -> one.getSpec().getType() != null && one.getSpec().getType().equals("LoadBalancer")).hasSize(4)
        .allSatisfy(one -> assertThat(one.getSpec().getLoadBalancerSourceRanges()).containsExactly("192.0.2.0/24",
            "2001:db8::/32"));
  }

  /** Returns the objects that k8s/scale creates for a broker. */
  private static List<JsonNode> scaled(Rendering rendering, int id) throws IOException {
    Map<String, String> annotations = rendering.set("broker").getMetadata().getAnnotations();
    int port = Integer.parseInt(annotations.get("ottla/external-base-port")) + id;
    return StrictManifests
        .documents(
            Objects.requireNonNull(annotations.get(TEMPLATE)).replace("{id}", "" + id).replace("{port}", "" + port));
  }

  @ParameterizedTest
  @ValueSource(strings = {NODE_PORT + ", basePort: 31500", LOAD_BALANCER + ", annotations: {name: 'ottla-{id}'}",
      TLS_ROUTE})
  void scalingCreatesTheObjectsThatTheNextUpgradeAdoptsAndRestartsNoBroker(String external) throws IOException {
    Rendering three = secure(external);
    Rendering four = chart("brokers: {replicas: 4}, tls: true, login: true, kafkaExternal: {" + external + "}");
    assertThat(scaled(three, 104)).isNotEmpty().isEqualTo(named(four, "broker-104-external"))
        .allMatch(one -> one.at("/metadata/annotations").path("meta.helm.sh/release-name").asString().equals("ottla"));
    assertThat(four.set("broker").getSpec().getTemplate()).isEqualTo(three.set("broker").getSpec().getTemplate());
  }

  @Test
  void theTemplateOfTheComponentMatchesItsServices() throws IOException {
    Rendering rendering = Rendering.of("component",
        withComponent("overlays/production", "PATH/components/kafka"));
    for (int id = 101; id <= 103; id++) {
      assertThat(scaled(rendering, id)).hasSize(1).isEqualTo(named(rendering, "broker-" + id + "-external"));
    }
  }

  @Test
  void theComponentCannotBeBuiltWithoutTheKafkaProtocol() {
    assertThat(withComponent("overlays/production", "PATH/components/zones")).isEmpty();
  }

  @Test
  void theComponentCannotBeBuiltWithoutALoginExceptForTheEndToEndTest() {
    assertThat(withComponent("base", "PATH/components/kafka")).isEmpty();
    assertThat(
        Rendering.of("e2e", withComponent("base", "PATH/components/kafka, PATH/e2e/no-login")).variables("broker")
            .get("OTTLA_AUTHENTICATION_MECHANISMS"))
        .isBlank();
  }

  private static String withComponent(String resource, String earlierComponents) {
    return Rendering.overlay(
        "{resources: [PATH/%s], components: [%s, PATH/components/kafka-external]}".formatted(resource,
            earlierComponents));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {"tls: false | TLS and authentication",
      "tls: true | authentication", "settings: {authentication.mechanisms: basic} | TLS",
      "tls: true, login: true, settings: {allow.anonymous: true} | authentication",
      "tls: true, login: true, brokers: {extraEnv: [{name: OTTLA_AUTHENTICATION_MECHANISMS}]} | authentication",
      "tls: true, login: true, extraEnv: [{name: OTTLA_LISTENER_SECURITY_PROTOCOL_MAP, "
          + "value: 'KAFKA_EXTERNAL:SASL_PLAINTEXT'}] | TLS"})
  void accessWithoutTlsOrAuthenticationMustBeAllowedExplicitly(String values, String missing) throws IOException {
    assertThatThrownBy(() -> chart(values + ", kafkaExternal: {type: nodeport}"))
        .hasMessageContaining("would not require " + missing + ";");
    assertThat(named(chart(values + ", kafkaExternal: {type: nodeport, insecure: true}"), "ottla-kafka-external"))
        .hasSize(1);
  }

  @Test
  void anyAuthenticationMechanismIsSufficient() throws IOException {
    Rendering rendering =
        chart("tls: true, settings: {authentication.mechanisms: bearer}, kafkaExternal: {type: nodeport}");
    assertThat(named(rendering, "ottla-kafka-external")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {"type: ingress | /kafkaExternal/type",
      NODE_PORT + ", host: 'kafka.example.com:9094' | /kafkaExternal/host",
      NODE_PORT + ", host: 'b{ID}.example.com' | /kafkaExternal/host",
      NODE_PORT + ", sourceRanges: [192.0.2.1] | /kafkaExternal/sourceRanges",
      NODE_PORT + ", basePort: 65433 | broker 103 would exceed 65535",
      NODE_PORT + ", parentRefs: [{name: edge}] | uses no Gateway",
      NODE_PORT + ", sourceRanges: [192.0.2.0/24], externalTrafficPolicy: Cluster | only if externalTrafficPolicy",
      "type: loadbalancer | needs a DNS name for each broker",
      "type: loadbalancer, host: kafka.example.com | needs a DNS name for each broker",
      "type: loadbalancer, host: '192.0.2.{id}' | needs a DNS name for each broker",
      "type: loadbalancer, host: 'b{id}.example.com', bootstrapHost: b102.example.com | is the name of broker 102",
      LOAD_BALANCER + ", basePort: 31000 | has a fixed port", "type: tlsroute, " + NAMES + " | needs a Gateway",
      "type: tlsroute, host: 'b{id}.example.com', parentRefs: [{name: edge}] | kafkaExternal.bootstrapHost",
      TLS_ROUTE + ", sourceRanges: [192.0.2.0/24] | no effect behind a Gateway"})
  void aValueThatIsMissingOrWouldBeIgnoredIsRejected(String external, String message) {
    assertThatThrownBy(() -> secure(external)).hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {
      "kafka: false | " + NODE_PORT + " | the Kafka protocol is disabled",
      "extraEnv: [{name: EXTRA_LISTENERS, value: 'KAFKA://0.0.0.0:9092'}] | " + NODE_PORT + " | extraEnv replaces",
      "tls: false | " + TLS_ROUTE + " | tlsroute requires TLS"})
  void insecureDoesNotAllowAListenerThatCannotWork(String values, String external, String message) {
    assertThatThrownBy(() -> chart(values + ", kafkaExternal: {insecure: true, " + external + "}"))
        .hasMessageContaining(message);
  }
}
