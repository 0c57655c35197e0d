package io.ottla.common.config;

/**
 * An initial voter, written as {@code id@host:port} in {@code controller.quorum.initial.voters}. The address is the
 * controller's INTERNAL listener.
 */
public record QuorumMember(int nodeId, String host, int port) {
  public static QuorumMember valueOf(String text) {
    int at = text.indexOf('@');
    if (at < 1 || !text.substring(0, at).chars().allMatch(Character::isDigit)) {
      throw new IllegalArgumentException("'" + text + "' is not id@host:port");
    }
    HostAndPort address = HostAndPort.valueOf(text.substring(at + 1));
    return new QuorumMember(Integer.parseInt(text.substring(0, at)), address.host(), address.port());
  }
}
