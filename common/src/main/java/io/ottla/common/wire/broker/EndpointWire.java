package io.ottla.common.wire.broker;

/** An advertised listener (CLIENT, INTERNAL or MANAGEMENT) in a broker's registration request. */
public record EndpointWire(String name, String host, int port) {}
