package io.ottla.broker.kafka;

import java.util.Locale;

/** Why a connection was closed. Closing the connection is the protocol's only way to reject a request unread. */
enum CloseReason {
  // @formatter:off: one reason per line
  CLIENT(""),
  IDLE(""),
  STARTING(""),
  STOPPING(""),
  /** The audit log has the details. */
  AUTHENTICATION_FAILED(""),
  CREDENTIALS_INVALID(""),
  NOT_AUTHENTICATED("check the client's security.protocol and credentials"),
  TLS_HANDSHAKE("check the client's security.protocol, truststore and certificate"),
  WRONG_PROTOCOL("check the client's port and security.protocol"),
  CONNECTION_LIMIT("close unused connections, or raise the broker's heap size and file descriptor limit"),
  REQUEST_TOO_LARGE("configure the client to send smaller requests"),
  MALFORMED_REQUEST("check that the client is a Kafka client, or upgrade it"),
  UNSUPPORTED_VERSION("upgrade the client, or let it negotiate API versions"),
  TOO_SLOW("check the client and its network"),
  NO_MEMORY("reduce the load, or raise the broker's heap size"),
  PRODUCE_FAILED("produce with acks=1 or acks=all to receive the error"),
  PRODUCE_ORDER("enable idempotence in the producer"),
  PRODUCE_EXPIRED("raise the user's quota, or configure the producer to send smaller requests"),
  DELAYED_COMMIT(""),
  METADATA_FAILED("check the broker's connection to the controllers, and its heap size"),
  DISK_HUNG("check the broker's disks"),
  INTERNAL_ERROR("report this as a bug");
  // @formatter:on

  private final String remedy;

  CloseReason(String remedy) {
    this.remedy = remedy;
  }

  /** Returns what the operator can do, or an empty string if the reason is not worth a log entry. */
  String remedy() {
    return remedy;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  CloseException because(String detail) {
    return new CloseException(this, detail);
  }
}
