package io.ottla.broker.queue.webhook;

import static io.ottla.broker.queue.webhook.DestinationRulesTest.mapped;
import static io.ottla.broker.queue.webhook.DestinationRulesTest.rules;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.config.HostAndPort;
import io.ottla.common.dns.HostLookups;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the guard with a table in place of DNS and of the network interfaces. Nothing opens a socket. */
class DestinationsTest {
  private static final long TIMEOUT_MS = 30_000;
  private static final InetAddress THIS_MACHINE = InetAddress.ofLiteral("10.0.0.1");
  private static final List<HostAndPort> LISTENERS = Stream
      .of("0.0.0.0:8080", "broker-2:9090", "[fd00::3]:9090", "stopped-broker:9090").map(HostAndPort::valueOf).toList();

  private final Map<String, List<InetAddress>> names = new ConcurrentHashMap<>();
  private final List<String> lookups = new CopyOnWriteArrayList<>();

  private void define(String name, String... addresses) {
    names.put(name, Stream.of(addresses).map(InetAddress::ofLiteral).toList());
  }

  private InetAddress[] lookUp(String host) throws UnknownHostException {
    lookups.add(host);
    List<InetAddress> defined = names.get(host);
    try {
      return defined != null ? defined.toArray(InetAddress[]::new) : new InetAddress[] {InetAddress.ofLiteral(host)};
    } catch (IllegalArgumentException e) {
      throw new UnknownHostException(host);
    }
  }

  private static Destinations guard(HostLookups.Resolver resolver, String... entries) {
    return new Destinations(rules(entries), () -> LISTENERS, resolver, THIS_MACHINE::equals);
  }

  private static List<InetAddress> resolve(Destinations guard, String url) {
    return guard.resolve(WebhookUrl.parse(url), TIMEOUT_MS);
  }

  private static void assertDenied(Destinations guard, String url, String reason) {
    assertThatThrownBy(() -> resolve(guard, url))
        .isInstanceOfSatisfying(OttlaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.DESTINATION_NOT_ALLOWED))
        .hasMessageContainingAll(reason, "webhook.allowed.destinations");
  }

  @Test
  void anEmptyListDeniesWithoutALookup() {
    assertDenied(guard(this::lookUp), "https://a.example/", "allows no destinations");
    assertThat(lookups).isEmpty();
  }

  @Test
  void anUnknownNameIsDeniedEvenIfItIsListed() {
    assertDenied(guard(this::lookUp, "a.example:443"), "https://a.example/", "does not resolve");
  }

  @Test
  void everyCallResolvesAgainAndChecksEveryAddress() {
    Destinations guard = guard(this::lookUp, "public");
    define("a.example", "1.0.0.1", "2a00::1");
    assertThat(resolve(guard, "https://a.example/")).isEqualTo(names.get("a.example"));
    define("a.example", "1.0.0.1", "10.0.0.9");
    assertDenied(guard, "https://a.example/", "no entry allows https://a.example");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[0:0:0:0:0:0:0:1]", "[::0001]", "[::FFFF:127.0.0.1]", "[::ffff:7f00:1]", "[64:ff9b::a00:1]"})
  void theSpellingOfAnIpv6AddressDoesNotMatter(String host) {
    assertDenied(guard(this::lookUp, "public"), "https://" + host + "/", "no entry allows");
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1:8080", "127.9.9.9:8080", "[::1]:8080", "0.0.0.0:8080", "[::]:8080",
      "10.0.0.1:8080", "mapped-loopback:8080", "broker-2:9090", "alias:9090", "10.0.0.2:9090", "mapped:9090",
      "[64:ff9b::10.0.0.2]:9090", "[fd00:0::3]:9090"})
  void noEntryAllowsAListenerOfTheCluster(String authority) throws Exception {
    define("broker-2", "10.0.0.2");
    define("alias", "10.0.0.9", "10.0.0.2");
    names.put("mapped", List.of(mapped("10.0.0.2")));
    names.put("mapped-loopback", List.of(mapped("127.0.0.1")));
    assertDenied(guard(this::lookUp, authority, "0.0.0.0/0", "::/0"), "http://" + authority,
        "a listener of this cluster");
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1, 8000", "10.0.0.2, 8080", "10.0.0.9, 9090"})
  void anotherPortOfANodeAndTheSamePortOfAnotherHostAreAllowed(String host, int port) {
    define("broker-2", "10.0.0.2");
    assertThat(resolve(guard(this::lookUp, "0.0.0.0/0"), "http://" + host + ":" + port))
        .containsExactly(InetAddress.ofLiteral(host));
  }

  @Test
  void aDestinationIsDeniedIfTheLookupOfAListenerTimesOut() {
    Semaphore response = new Semaphore(0);
    Destinations guard = guard(host -> {
      if (host.equals("broker-2")) {
        response.acquireUninterruptibly();
      }
      return lookUp(host);
    }, "10.0.0.0/8");
    try {
      assertThatThrownBy(() -> guard.resolve(WebhookUrl.parse("http://10.0.0.2:9090"), 200))
          .hasMessageContaining("timed out");
    } finally {
      response.release();
    }
  }

  @Test
  void aFailureOfTheResolverAffectsOnlyOneLookup() {
    AtomicBoolean broken = new AtomicBoolean(true);
    Destinations guard = guard(host -> {
      if (broken.getAndSet(false)) {
        throw new IllegalStateException("broken");
      }
      return lookUp(host);
    }, "10.0.0.0/8");
    assertDenied(guard, "http://10.0.0.9/", "does not resolve");
    assertThat(resolve(guard, "http://10.0.0.9/")).hasSize(1);
  }
}
