package io.ottla.broker.kafka.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.Authenticator;
import io.ottla.broker.security.ScramChallenge;
import io.ottla.common.security.ScramMechanism;
import java.security.SecureRandom;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFirstMessage;
import org.jspecify.annotations.Nullable;

/**
 * SASL SCRAM (RFC 5802) without channel binding, as in Kafka. Kafka's classes parse and format the messages, and the
 * {@link Authenticator} verifies the proof.
 */
record ScramSaslMechanism(ScramMechanism mechanism, Authenticator authenticator) implements SaslMechanism {
  /** The parsers use regular expressions, whose stack depth can grow with the length of a message. */
  static final int MAX_MESSAGE_BYTES = 1_536;
  private static final SecureRandom RANDOM = new SecureRandom();

  @Override
  public String name() {
    return mechanism.saslName();
  }

  @Override
  public Attempt start(String host, Object connection) {
    return new Exchange(host);
  }

  /** @param header the GS2 header of the first message, which the final message must repeat */
  private record FirstRound(String header, ClientFirstMessage request, ServerFirstMessage response,
      ScramChallenge challenge) {}

  private interface Parser<T> {
    T parse(byte[] message) throws SaslException;
  }

  private final class Exchange implements Attempt {
    private final String host;
    private @Nullable FirstRound first;

    Exchange(String host) {
      this.host = host;
    }

    @Override
    public Step evaluate(byte[] message) {
      return first == null
          ? challenge(message)
          : verify(first, parse(message, ClientFinalMessage::new));
    }

    private Step challenge(byte[] message) {
      // The flag "y" means that the client supports channel binding, but knows that the server does not.
      byte[] unbound = message.clone();
      if (unbound.length > 0 && unbound[0] == 'y') {
        unbound[0] = 'n';
      }
      ClientFirstMessage request = parse(unbound, ClientFirstMessage::new);
      if (request.extensions().tokenAuthenticated()) {
        throw rejected("Delegation tokens are not supported. Use an API key instead.");
      }
      if (!request.authorizationId().isEmpty() && !request.authorizationId().equals(request.saslName())) {
        throw rejected("The authorization ID must be empty or equal to the user name.");
      }
      String name = request.saslName().replace("=2C", ",").replace("=3D", "=");
      ScramChallenge challenge = authenticator.scramChallenge(mechanism, name, host);
      ServerFirstMessage response = new ServerFirstMessage(request.nonce(), ScramFormatter.secureRandomString(RANDOM),
          challenge.salt(), challenge.iterations());
      String text = new String(message, UTF_8);
      first = new FirstRound(text.substring(0, text.indexOf(',', 2) + 1), request, response, challenge);
      return Step.challenge(response.toBytes());
    }

    private Step verify(FirstRound round, ClientFinalMessage request) {
      // Older versions of librdkafka repeat their own nonce before the combined nonce.
      if (!request.nonce().endsWith(round.response().nonce())) {
        throw rejected("The final SCRAM message does not have the nonce of this exchange.");
      }
      // Some clients repeat the header without its authorization ID, which can only be the user name here.
      String repeated = new String(request.channelBinding(), UTF_8);
      if (!repeated.equals(round.header()) && !repeated.equals(round.header().charAt(0) + ",,")) {
        throw rejected("The final SCRAM message does not repeat the header of the first message.");
      }
      String authMessage = ScramFormatter.authMessage(round.request().clientFirstMessageBare(),
          new String(round.response().toBytes(), UTF_8), request.clientFinalMessageWithoutProof());
      Authentication authentication =
          authenticator.authenticate(round.challenge(), authMessage.getBytes(UTF_8), request.proof(), host);
      return Step.success(new ServerFinalMessage(null, round.challenge().serverSignature()).toBytes(), authentication);
    }

    private <T> T parse(byte[] message, Parser<T> parser) {
      if (message.length > MAX_MESSAGE_BYTES) {
        throw rejected("A SCRAM message must have at most " + MAX_MESSAGE_BYTES + " bytes.");
      }
      try {
        return parser.parse(message);
      } catch (SaslException | RuntimeException e) {
        // The exception quotes the message, which may contain a password if the client uses the wrong mechanism.
        throw rejected("The SCRAM message is malformed. User names must be ASCII, and channel binding is not "
            + "supported.");
      }
    }

    private RuntimeException rejected(String reason) {
      return authenticator.rejectScram(host, reason);
    }
  }
}
