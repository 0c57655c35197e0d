package io.ottla.common.wire.broker;

/**
 * An advertised listener in a broker's registration request.
 *
 * @param name the listener name: CLIENT, INTERNAL or MANAGEMENT
 * @param host the advertised host name
 * @param port the advertised port
 */
public record EndpointWire(String name, String host, int port) {}
