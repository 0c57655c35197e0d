package io.ottla.broker.queue.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.AllowedDestination;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the address rules as a pure function: addresses are parsed from literals, and nothing connects to them. */
class DestinationRulesTest {
  private static final WebhookUrl HTTPS = WebhookUrl.parse("https://hooks.example/");
  private static final WebhookUrl HTTP = WebhookUrl.parse("http://hooks.example/");
  private static final DestinationRules PUBLIC = rules("public");

  static DestinationRules rules(String... entries) {
    return new DestinationRules(Stream.of(entries).map(AllowedDestination::valueOf).toList());
  }

  /** Returns an IPv4-mapped address as a resolver can return it. The usual factories convert it to IPv4. */
  static InetAddress mapped(String ipv4) throws UnknownHostException {
    return Inet6Address.getByAddress(null,
        ByteBuffer.allocate(16).putLong(0).putInt(0xffff).put(InetAddress.ofLiteral(ipv4).getAddress()).array(), -1);
  }

  /** Returns an IPv4 address and its IPv4-mapped, NAT64 and 6to4 forms. */
  private static List<InetAddress> forms(String ipv4) throws UnknownHostException {
    InetAddress plain = InetAddress.ofLiteral(ipv4);
    return List.of(plain, mapped(ipv4), InetAddress.ofLiteral("64:ff9b::" + ipv4),
        InetAddress.getByAddress(ByteBuffer.allocate(16).putShort((short) 0x2002).put(plain.getAddress()).array()));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(textBlock = """
      unspecified,            0.0.0.0,      0.255.255.255
      private,                10.0.0.0,     10.255.255.255
      shared,                 100.64.0.0,   100.127.255.255
      loopback,               127.0.0.0,    127.255.255.255
      link-local,             169.254.0.0,  169.254.255.255
      private,                172.16.0.0,   172.31.255.255
      protocol assignments,   192.0.0.0,    192.0.0.255
      documentation,          192.0.2.0,    192.0.2.255
      6to4 relays,            192.88.99.0,  192.88.99.255
      private,                192.168.0.0,  192.168.255.255
      benchmarking,           198.18.0.0,   198.19.255.255
      documentation,          198.51.100.0, 198.51.100.255
      documentation,          203.0.113.0,  203.0.113.255
      multicast,              224.0.0.0,    239.255.255.255
      reserved and broadcast, 240.0.0.0,    255.255.255.255
      """)
  void publicDeniesReservedIpv4RangesAlsoInsideIpv6(String kind, String first, String last) throws Exception {
    assertThat(forms(first)).as(kind).noneMatch(address -> PUBLIC.allows(HTTPS, address));
    assertThat(forms(last)).as(kind).noneMatch(address -> PUBLIC.allows(HTTPS, address));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.0.0.0", "9.255.255.255", "11.0.0.0", "100.63.255.255", "100.128.0.0", "126.255.255.255",
      "128.0.0.0", "169.253.255.255", "169.255.0.0", "172.15.255.255", "172.32.0.0", "192.0.1.0", "192.167.255.255",
      "192.169.0.0", "198.17.255.255", "198.20.0.0", "223.255.255.255"})
  void publicAllowsOnlyHttpsToTheNeighborsOfReservedRanges(String ipv4) throws Exception {
    assertThat(forms(ipv4)).allMatch(address -> PUBLIC.allows(HTTPS, address))
        .noneMatch(address -> PUBLIC.allows(HTTP, address));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(textBlock = """
      unspecified,     ::,                 false
      loopback,        ::1,                false
      IPv4-compatible, ::10.0.0.1,         false
      IPv4-translated, ::ffff:0:10.0.0.1,  false
      local NAT64,     64:ff9b:1::1.0.0.1, false
      discard,         100::1,             false
      Teredo,          2001:0:100:1::1,    false
      benchmarking,    2001:2::1,          false
      documentation,   2001:db8::1,        false
      documentation,   3fff:fff::1,        false
      segment routing, 5f00::1,            false
      unique-local,    fc00::1,            false
      unique-local,    fdff::1,            false
      link-local,      fe80::1,            false
      site-local,      fec0::1,            false
      multicast,       ff0e::1,            false
      global,          2001:200::1,        true
      global,          2003::1,            true
      global,          2a00::1,            true
      """)
  void publicAllowsOnlyGlobalIpv6Addresses(String kind, String address, boolean allowed) {
    assertThat(PUBLIC.allows(HTTPS, InetAddress.ofLiteral(address))).as(kind).isEqualTo(allowed);
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      10.1.0.0/16,    http://a.example:81/,   10.1.255.255,     true
      10.1.0.0/16,    https://a.example/,     10.1.0.0,         true
      10.1.0.0/16,    https://a.example/,     10.2.0.0,         false
      10.1.0.0/16,    https://a.example/,     1.0.0.1,          false
      10.1.0.0/16,    https://a.example/,     64:ff9b::a01:1,   false
      10.1.2.3,       http://a.example/,      10.1.2.3,         true
      10.1.2.3,       http://a.example/,      10.1.2.4,         false
      fd00::/8,       http://a.example/,      fd12::1,          true
      fd00::/8,       http://a.example/,      fc00::1,          false
      0.0.0.0/0,      http://a.example/,      ::1,              false
      ::/0,           http://a.example/,      127.0.0.1,        false
      my_app:8000,    http://MY_APP:8000/,    10.0.0.1,         true
      my_app:8000,    http://my_app:8001/,    10.0.0.1,         false
      my_app:8000,    http://a.my_app:8000/,  10.0.0.1,         false
      my_app:8000,    http://my_app.b:8000/,  10.0.0.1,         false
      a.example:443,  https://a.example/,     10.0.0.1,         true
      a.example:443,  http://a.example/,      10.0.0.1,         false
      10.0.0.1:80,    http://10.0.0.1/,       10.0.0.1,         true
      [fd00::1]:80,   http://[FD00::1]/,      fd00::1,          true
      """)
  void otherEntriesAllowExactlyWhatTheyName(String entry, String url, String address, boolean allowed) {
    assertThat(rules(entry).allows(WebhookUrl.parse(url), InetAddress.ofLiteral(address))).isEqualTo(allowed);
  }

  @Test
  void aMappedAddressBelongsToTheRangesOfItsIpv4Address() throws Exception {
    assertThat(rules("10.0.0.0/8").allows(HTTP, mapped("10.0.0.1"))).isTrue();
    assertThat(rules("::/0").allows(HTTP, mapped("10.0.0.1"))).isFalse();
  }

  @Test
  void oneMatchingEntryIsEnoughAndAnEmptyListAllowsNothing() {
    assertThat(rules("public", "10.0.0.0/8").allows(HTTP, InetAddress.ofLiteral("10.0.0.1"))).isTrue();
    assertThat(rules().allows(HTTPS, InetAddress.ofLiteral("1.0.0.1"))).isFalse();
  }
}
