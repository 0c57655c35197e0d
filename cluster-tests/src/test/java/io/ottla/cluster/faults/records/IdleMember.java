package io.ottla.cluster.faults.records;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.faults.CheckedRun;
import io.ottla.cluster.faults.WorkloadContext;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import java.time.Duration;

/**
 * A member that owns no partition and keeps a group from becoming empty.
 *
 * <p>A KIP-848 consumer that has lost its membership sends its commits without a member epoch, like an Admin client. As
 * in Kafka, an empty group accepts such a commit, which can move the offsets back. A group with a member must reject
 * it. The idle member uses the REST API, because a KIP-848 member cannot choose a session that outlasts the faults.
 */
final class IdleMember {
  private static final String V2 = "application/vnd.kafka.v2+json";
  private static final String NAME = "idle";
  /** The default of {@code consumer.instance.timeout.ms}, so the session cannot expire while the member exists. */
  private static final int SESSION_MS = 300_000;
  private static final int CONFLICT = 409;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final String group;
  private final CheckedRun run;
  private final Http http;

  private IdleMember(String group, WorkloadContext context) {
    this.group = group;
    this.run = context.run();
    this.http = context.http();
  }

  /** Returns when the member has joined the group. */
  static IdleMember join(String group, WorkloadContext context) {
    IdleMember member = new IdleMember(group, context);
    Node broker = member.run.cluster().brokers().getFirst();
    member.run.await("the idle member is created in group " + group, () -> member.create(broker));
    member.run.await("the idle member subscribes in group " + group, () -> member.subscribe(broker));
    return member;
  }

  /** A conflict means that an earlier request with an unknown outcome has created the member. */
  private boolean create(Node broker) {
    String settings = """
        {"name":"%s","auto.commit.enable":false,"session.timeout.ms":%d}""".formatted(NAME, SESSION_MS);
    return http.post(groupUrl(broker), V2, settings, TIMEOUT) instanceof Result.Responded(Reply reply)
        && (reply.ok() || reply.status() == CONFLICT);
  }

  private boolean subscribe(Node broker) {
    return succeeded(http.post(subscriptionUrl(broker), V2, "{\"topic_pattern\":\"no-such-topic\"}", TIMEOUT));
  }

  /** Renews the session, and returns whether the request succeeded. */
  boolean heartbeat(Node broker) {
    return succeeded(http.get(subscriptionUrl(broker), V2, TIMEOUT));
  }

  /** Fails if the coordinator has lost the member. The cluster must have recovered. */
  void verifyMembership() {
    run.await("the idle member is still in group " + group, () -> heartbeat(run.cluster().brokers().getFirst()));
  }

  private String groupUrl(Node broker) {
    return broker.clientUrl() + "/consumers/" + group;
  }

  private String subscriptionUrl(Node broker) {
    return groupUrl(broker) + "/instances/" + NAME + "/subscription";
  }

  private static boolean succeeded(Result result) {
    return result instanceof Result.Responded(Reply reply) && reply.ok();
  }
}
