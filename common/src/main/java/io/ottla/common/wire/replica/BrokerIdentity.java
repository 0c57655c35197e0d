package io.ottla.common.wire.replica;

/** The body of a request that succeeds only at the broker process with this registration. */
public record BrokerIdentity(String clusterId, int brokerId, long brokerEpoch) {
  public static final String PATH = "/replica/v1/identity";
}
