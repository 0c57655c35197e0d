package io.ottla.broker.mirror;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.mirror.core.Acceptance;
import io.ottla.broker.mirror.core.FailoverLosses;
import io.ottla.broker.mirror.core.MirrorReport;
import io.ottla.broker.mirror.core.MirrorStatus;
import io.ottla.broker.mirror.core.Obstacle;
import io.ottla.broker.mirror.core.SwitchReport;
import io.ottla.broker.mirror.core.SwitchRules;
import io.ottla.broker.mirror.source.Source;
import io.ottla.broker.security.AuditedChanges;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.MirrorChecks;
import io.ottla.common.wire.admin.MirrorRequest;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The entry point of the operator's requests about mirrors, which enforces their ACLs. Thread-safe. */
public final class MirrorFacade {
  private static final long PROBE_TIMEOUT_MS = 25_000;
  private static final long READ_TIMEOUT_MS = 60_000;
  /** A verification needs at least one whole batch, also on a slow link. A silent source fails much sooner. */
  private static final long VERIFY_TIMEOUT_MS = 600_000;

  private final AdminFacade admins;
  private final Sources sources;
  private final Supplier<MirrorServices> services;

  /** @param topics null for all */
  public record Selection(@Nullable List<String> topics, long timeoutMs, boolean dryRun) {}

  public record Saved(boolean created, MirrorReport report) {}

  /** @param report null if a broker of 0.4.0 has run the promotion */
  public record Switched(MirrorReport mirror, @Nullable SwitchReport report) {}

  public MirrorFacade(AdminFacade admins, Sources sources, Supplier<MirrorServices> services) {
    this.admins = admins;
    this.sources = sources;
    this.services = services;
  }

  public List<MirrorReport> list(RequestContext context) {
    MetadataImage image = reader(context).image();
    return image.mirrors().all().keySet().stream().map(name -> report(image, name)).toList();
  }

  public MirrorReport describe(RequestContext context, String name) {
    return report(reader(context).image(), name);
  }

  public MirrorReport.Topic describeTopic(RequestContext context, String name, String topic) {
    return describe(context, name).topics().stream().filter(one -> one.name().equals(topic)).findFirst()
        .orElseThrow(() -> unknownTopic(name, topic));
  }

  /** Creates or replaces a mirror. The definition's cluster id and pause are ignored. */
  public Saved put(RequestContext context, Mirror wanted) {
    AuthorizedAdmin admin = writer(context);
    MirrorChecks.validate(wanted);
    Mirror old = admin.image().mirrors().all().get(wanted.name());
    String clusterId = old != null && old.source().equals(wanted.source()) ? old.sourceClusterId()
        : sources.call(wanted.source(), old == null ? null : old.sourceClusterId(), PROBE_TIMEOUT_MS,
            source -> source.metadata(List.of()).clusterId());
    admin.administer(new MirrorRequest.Put(wanted.pinnedTo(clusterId)));
    return new Saved(old == null, report(admin.image(), wanted.name()));
  }

  public MirrorReport setPaused(RequestContext context, String name, boolean paused) {
    AuthorizedAdmin admin = writer(context);
    admin.administer(new MirrorRequest.Alter(MirrorChecks.existing(admin.image().mirrors(), name).name(),
        paused ? MirrorRequest.Alter.Action.PAUSE : MirrorRequest.Alter.Action.RESUME));
    return report(admin.image(), name);
  }

  public void delete(RequestContext context, String name) {
    AuthorizedAdmin admin = writer(context);
    admin.administer(
        new MirrorRequest.Alter(MirrorChecks.existing(admin.image().mirrors(), name).name(),
            MirrorRequest.Alter.Action.DELETE));
  }

  public Switched promote(RequestContext context, String name, Selection selection, Acceptance acceptance,
      boolean acceptMissingTombstones) {
    return change(context, name, "promote", selection, admin -> {
      MetadataImage image = admin.image();
      MirrorPeers.PromoteResponse response = services.get().peers().promote(
          image.broker(MirrorStatus.synchronizer(image))
              .orElseThrow(() -> ErrorCode.LEADER_NOT_AVAILABLE.exception("No broker is active. Retry the request.")),
          new MirrorPeers.PromoteRequest(name, selection.topics(), selection.timeoutMs(), selection.dryRun(),
              acceptMissingTombstones, acceptance.patterns(), admin.caller()));
      return Optional.ofNullable(response.report()).map(SwitchReport::requireNoObstacle);
    });
  }

  /** Promotes topics as they are, without contacting the source. */
  public Switched failover(RequestContext context, String name, Selection selection) {
    return change(context, name, "fail over", selection, admin -> {
      SwitchRules.requireNone(SwitchRules.ofNames(admin.image(), name, selection.topics()));
      MirrorReport before = report(admin.image(), name);
      Switches switches = new Switches(services.get(), name, admin.caller());
      if (!selection.dryRun() && selection.topics() == null) {
        switches.deselect();
      }
      List<MirrorTopic> topics = SwitchRules.select(admin.image(), name, selection.topics());
      if (!selection.dryRun()) {
        switches.apply(topics.stream().map(topic -> new MirrorRequest.Switch(name, topic.topic(), topic.topicId(),
            MirrorRequest.Switch.Action.FAILOVER, 0, null, 0)).toList());
      }
      List<String> names = topics.stream().map(MirrorTopic::topic).toList();
      return Optional
          .of(SwitchReport.leaving(names, FailoverLosses.of(before, Set.copyOf(names), selection.topics() == null)));
    });
  }

  public Switched attach(RequestContext context, String name, Selection selection) {
    return change(context, name, "attach", selection, admin -> {
      MetadataImage image = admin.image();
      Mirror mirror = MirrorChecks.existing(image.mirrors(), name);
      List<MirrorRequest.Switch> plan;
      try {
        plan = sources.call(mirror.source(), mirror.sourceClusterId(), selection.timeoutMs(),
            source -> new Attachment(services.get(), image, mirror, source).plan(selection.topics()));
      } catch (OttlaException e) {
        if (e.code() == ErrorCode.INVALID_MIRROR_SOURCE) {
          SwitchRules.requireNone(List.of(Obstacle.Kind.MIRROR.of(name, e.getMessage())));
        }
        throw e;
      }
      new Switches(services.get(), name, admin.caller()).apply(selection.dryRun() ? List.of() : plan);
      return Optional.of(SwitchReport.leaving(plan.stream().map(MirrorRequest.Switch::topic).toList(), List.of()));
    });
  }

  private Switched change(RequestContext context, String name, String action, Selection selection,
      Function<AuthorizedAdmin, Optional<SwitchReport>> change) {
    AuthorizedAdmin admin = writer(context);
    var _ = MirrorChecks.existing(admin.image().mirrors(), name);
    List<String> entries = selection.dryRun() ? List.of()
        : List.of(action + " " + (selection.topics() == null ? "all topics" : "topics " + selection.topics())
            + " of mirror " + name);
    Optional<SwitchReport> outcome = AuditedChanges.run(admin.caller(), entries, () -> change.apply(admin));
    return new Switched(report(admin.image(), name), outcome.orElse(null));
  }

  public Verification verify(RequestContext context, String name, String topic, int partition, long offset) {
    MetadataImage image = writer(context).image();
    Mirror mirror = MirrorChecks.existing(image.mirrors(), name);
    MirrorTopic copy = Optional.ofNullable(image.mirrors().topicsOf(name).get(topic))
        .orElseThrow(() -> unknownTopic(name, topic));
    TopicImage local = image.topic(copy.topicId()).orElseThrow(() -> unknownTopic(name, topic));
    if (local.partition(partition).isEmpty()) {
      throw ErrorCode.UNKNOWN_PARTITION.exception("Partition " + topic + "-" + partition + " not found.");
    }
    return sources.call(mirror.source(), mirror.sourceClusterId(), VERIFY_TIMEOUT_MS,
        source -> new PartitionComparison(services.get(), source.logs(),
            source.metadata(List.of(topic)).require(copy).requireLeader(partition), local).verify(offset));
  }

  public List<Source.Acl> acls(RequestContext context, String name) {
    Mirror mirror = MirrorChecks.existing(writer(context).image().mirrors(), name);
    return sources.call(mirror.source(), mirror.sourceClusterId(), READ_TIMEOUT_MS, Source::acls);
  }

  private MirrorReport report(MetadataImage image, String name) {
    Mirror mirror = MirrorChecks.existing(image.mirrors(), name);
    return MirrorReport.of(image, mirror, services.get().status(image, name));
  }

  private AuthorizedAdmin reader(RequestContext context) {
    AuthorizedAdmin admin = admins.forClient(context);
    admin.requireOnCluster(AclOperation.DESCRIBE);
    return admin;
  }

  private AuthorizedAdmin writer(RequestContext context) {
    AuthorizedAdmin admin = admins.forClient(context);
    admin.requireOnCluster(AclOperation.ALTER);
    admin.requireLatest();
    return admin;
  }

  private static OttlaException unknownTopic(String mirror, String topic) {
    return ErrorCode.UNKNOWN_TOPIC.exception("Mirror " + mirror + " has no topic " + topic + ".");
  }
}
