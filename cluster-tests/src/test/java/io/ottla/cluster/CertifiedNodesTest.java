package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.boot.TestCertificate;
import io.ottla.cluster.kit.FreePorts;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.http.PeerClient;
import io.ottla.common.http.PeerException;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.security.node.NodeAuthFailure;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.broker.EndpointWire;
import io.ottla.common.wire.broker.RegisterBrokerRequest;
import io.ottla.common.wire.broker.RestartClass;
import io.ottla.controller.boot.ControllerNode;
import io.ottla.controller.http.RaftJson;
import io.ottla.controller.http.RaftPaths;
import io.ottla.controller.raft.Envelope;
import io.ottla.controller.raft.RaftMessage;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.runtime.RuntimeObserver;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.http.MediaType;
import reactor.netty.resources.LoopResources;

/** A controller takes no registration and no vote of a node that shows another one's certificate. */
@Tag("security")
class CertifiedNodesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir
  private Path place;
  private final int port = new FreePorts().next();
  private final LoopResources loops = PeerClient.loops("test", 1);
  private final List<AutoCloseable> opened = new ArrayList<>();

  /** The certificate of each role names one node; all are believed. */
  @BeforeEach
  void identities() throws Exception {
    StringBuilder all = new StringBuilder();
    for (String node : List.of("controller/1", "broker/101")) {
      Path files = place.resolve(node.substring(0, node.indexOf('/')));
      TestCertificate.of("node", "ottla://c/" + node).writeTo(files);
      all.append(Files.readString(files.resolve("tls.crt")));
      Files.writeString(files.resolve("secret"), files.getFileName().toString().repeat(6));
    }
    Files.writeString(place.resolve("ca.crt"), all);
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable one : opened.reversed()) {
      one.close();
    }
    loops.dispose();
  }

  private NodeConfig config(String role, int id) {
    Map<String, String> settings = new HashMap<>(Map.of("process.roles", role, "node.id", "" + id, "cluster.id", "c",
        "controller.quorum.initial.voters", "1@127.0.0.1:" + port, "broker.secret.file", place + "/broker/secret",
        "log.dirs", place.resolve("data").toString(), "ssl.bundle.internal", "nodes"));
    if (role.equals("controller")) {
      settings.put("controller.secret.file", place + "/controller/secret");
    }
    return NodeSettings.read(settings);
  }

  private NodeCredentials credentials(String role, int id) {
    PemSslStoreDetails own = PemSslStoreDetails.forCertificate(place.resolve(role + "/tls.crt").toString())
        .withPrivateKey(place.resolve(role + "/tls.key").toString());
    return NodeCredentials.of(config(role, id), new DefaultSslBundleRegistry("nodes", SslBundle
        .of(new PemSslStoreBundle(own, PemSslStoreDetails.forCertificate(place.resolve("ca.crt").toString())))));
  }

  private PeerClient client(String role, int id) {
    NodeCredentials credentials = credentials(role, id);
    PeerClient client = new PeerClient("test", "127.0.0.1", port, 1, loops, NodeFaults.OFF, credentials);
    opened.addAll(List.of(credentials, client));
    return client;
  }

  private static PeerResponse register(PeerClient client, int broker) throws PeerException, InterruptedException {
    return PeerClient.await(client.postJson("/cluster/v1/brokers/register",
        new RegisterBrokerRequest(null, broker, new UUID(1, broker), List.of(new UUID(2, broker)),
            List.of(new EndpointWire("INTERNAL", "127.0.0.1", 1)), null, -1, RestartClass.LOSSY, "sync",
            MetadataLevel.FEATURES),
        PATIENCE));
  }

  @Test
  void nodesSpeakForThemselvesOnly() throws Exception {
    InternalServer server = InternalServer.start("127.0.0.1", port, credentials("controller", 1));
    opened.add(server);
    opened.add(ControllerNode.start(config("controller", 1), server, RuntimeObserver.NONE, MonotonicClock.system(),
        (thread, cause) -> {
          throw new AssertionError(thread + " failed", cause);
        }, NodeFaults.OFF));
    PeerClient broker = client("broker", 101);
    Waiting.until("broker 101 is registered", PATIENCE, () -> {
      try {
        return register(broker, 101).ok();
      } catch (PeerException e) {
        return false;
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    });
    assertRefused(register(broker, 102), "ottla://c/broker/101", "ottla://c/broker/102");
    Envelope envelope = new Envelope("c", new ReplicaKey(2, new UUID(2, 2)), new ReplicaKey(1, new UUID(1, 1)), 9, 1);
    assertRefused(
        PeerClient.await(client("controller", 1).post(RaftPaths.VOTE, MediaType.APPLICATION_JSON,
            RaftJson.write(new RaftMessage.VoteRequest(envelope, 9, 9, false)), PATIENCE)),
        "ottla://c/controller/1", "ottla://c/controller/2");
    assertThat(server.refused(NodeAuthFailure.CERTIFICATE)).isEqualTo(2);
  }

  private static void assertRefused(PeerResponse answer, String... named) {
    assertThat(answer.error().code()).isEqualTo(ErrorCode.NOT_AUTHORIZED);
    assertThat(answer.error().message()).contains(named);
  }
}
