package io.ottla.broker.http.api.mirror;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.mirror.MirrorFacade;
import io.ottla.broker.mirror.core.MirrorReport;
import io.ottla.broker.mirror.core.Obstacle;
import io.ottla.broker.mirror.core.SwitchReport;
import io.ottla.broker.mirror.source.Source;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The response bodies of {@link MirrorsController}. */
final class MirrorResources {
  private static final String TOPIC = """
      {'topic':'orders','state':'mirroring','reason':null,'lag':12,'stable_lag':0,'lag_ms':180,
      'open_transactions':[{'partition':0,'offset':30}],'stranded_offsets':null,
      'may_lack_tombstones':false,'warnings':[]""";
  private static final String MIRROR = """
      {'name':'old','source':'old','topics':['orders','shop.*'],'exclude_topics':[],'groups':['*'],'exclude_groups':[],
      'source_cluster_id':'5L6g3nShT-eMCtK--X86sw','state':'active','error':null,'skipped_groups':[],
      'uncopied':[],'mirror_topics':[""" + TOPIC + "}]}";

  private MirrorResources() {
  }

  @ApiDoc(example = "{'mirrors':[" + MIRROR + "]}")
  record MirrorList(List<MirrorResource> mirrors) {}

  @ApiDoc(example = MIRROR)
  record MirrorResource(String name, String source, List<String> topics, List<String> excludeTopics,
      List<String> groups, List<String> excludeGroups, String sourceClusterId,
      @Schema(description = "`active` or `paused`.") String state,
      @Schema(description = "Why the last synchronization of topics and groups has failed.") @Nullable String error,
      @Schema(description = "Up to 100 groups whose offsets are not copied.") List<SkippedGroup> skippedGroups,
      @Schema(description = "The topics and share groups that are not copied.") List<MirrorObstacle> uncopied,
      List<MirrorTopicResource> mirrorTopics,
      @Schema(description = "Only after a switch.") @JsonInclude(NON_NULL) @Nullable MirrorSwitchReport report) {
    static MirrorResource of(MirrorReport report) {
      return of(new MirrorFacade.Switched(report, null));
    }

    static MirrorResource of(MirrorFacade.Switched switched) {
      MirrorReport report = switched.mirror();
      SwitchReport outcome = switched.report();
      Mirror mirror = report.mirror();
      return new MirrorResource(mirror.name(), mirror.source(), mirror.topics(), mirror.excludeTopics(),
          mirror.groups(), mirror.excludeGroups(), mirror.sourceClusterId(), mirror.paused() ? "paused" : "active",
          report.error(),
          report.skippedGroups().stream().map(one -> new SkippedGroup(one.group(), one.reason())).toList(),
          report.uncopied().stream().filter(one -> !one.ofSetting()).map(MirrorObstacle::of).toList(),
          report.topics().stream().map(topic -> MirrorTopicResource.of(topic, false)).toList(),
          outcome == null ? null : MirrorSwitchReport.of(outcome));
    }
  }

  record MirrorSwitchReport(
      @Schema(description = "The topics that the request has switched, or would switch.") List<String> topics,
      @Schema(description = "What the switch does not take over from the source.") List<MirrorObstacle> leftBehind,
      @Schema(description = "The number of entries beyond the first 1,000.") int unlisted) {
    static MirrorSwitchReport of(SwitchReport report) {
      return new MirrorSwitchReport(report.topics(), report.leftBehind().stream()
          .map(MirrorObstacle::of).toList(),
          report.unlisted());
    }
  }

  record MirrorObstacle(String kind, String name, String message,
      @Schema(description = "Whether a promotion's `accept` can name the entry.") boolean acceptable) {
    static MirrorObstacle of(Obstacle entry) {
      return new MirrorObstacle(entry.kind().label(), entry.name(), entry.message(), entry.acceptable());
    }
  }

  record SkippedGroup(String group, String reason) {}

  @ApiDoc(example = TOPIC + """
      ,'partitions':[{'partition':0,'end_offset':30,'source_end_offset':42,'lag':12,'promoted_offset':null,
      'error':null}]}""")
  record MirrorTopicResource(String topic,
      @Schema(description = "`mirroring`, `failed`, `conflict` or `promoted`.") String state,
      @Schema(description = "`diverged`, `source_deleted` or `source_recreated`.") @Nullable String reason,
      @Schema(description = "The sum of the partitions' lags, or null if one is unknown.") @Nullable Long lag,
      @Schema(description = "The part of the lag that no open transaction holds back.") @Nullable Long stableLag,
      @Schema(description = "The longest time since a partition had all records of the source.") @Nullable Long lagMs,
      @Schema(description = "The source's oldest one in each partition.") List<OpenTransaction> openTransactions,
      @Schema(description = "The offsets of a promoted topic that only the source has.") @Nullable Long strandedOffsets,
      boolean mayLackTombstones, List<String> warnings,
      @Schema(description = "Omitted in lists.") @JsonInclude(NON_NULL) @Nullable List<MirrorPartition> partitions) {
    static MirrorTopicResource of(MirrorReport.Topic topic, boolean withPartitions) {
      MirrorTopic stored = topic.stored();
      MirrorTopic.Failure failure = stored == null ? null : stored.failure();
      return new MirrorTopicResource(topic.name(), stored == null ? "conflict" : nameOf(stored.state()),
          failure == null ? null : nameOf(failure), topic.lag(), topic.stableLag(), topic.lagMs(),
          topic.partitions().stream().flatMap(OpenTransaction::of).toList(), topic.strandedOffsets(),
          stored != null && stored.mayLackTombstones(), topic.warnings(),
          withPartitions ? topic.partitions().stream().map(MirrorPartition::of).toList() : null);
    }

    private static String nameOf(Enum<?> value) {
      return value.name().toLowerCase(Locale.ROOT);
    }
  }

  record OpenTransaction(int partition, @Schema(description = "The transaction's first offset.") long offset) {
    static Stream<OpenTransaction> of(MirrorReport.Partition one) {
      Long offset = one.openTransaction();
      return offset == null ? Stream.empty() : Stream.of(new OpenTransaction(one.number(), offset));
    }
  }

  record MirrorPartition(int partition, @Nullable Long endOffset, @Nullable Long sourceEndOffset,
      @Schema(description = "The difference of the high watermarks, or null if it is unknown.") @Nullable Long lag,
      @Schema(description = "The first offset after the promotion.") @Nullable Long promotedOffset,
      @Nullable String error) {
    static MirrorPartition of(MirrorReport.Partition one) {
      return new MirrorPartition(one.number(), one.endOffset(), one.sourceEndOffset(), one.lag(), one.promotedOffset(),
          one.error());
    }
  }

  @ApiDoc(example = "{'compared_records':16000,'first_difference':null,'next_offset':16000}")
  record MirrorVerification(long comparedRecords, @Nullable Long firstDifference,
      @Schema(
          description = "Where to continue, or null at the end or after a difference.") @Nullable Long nextOffset) {}

  @ApiDoc(example = """
      {'acls':[{'resource_type':'TOPIC','resource_name':'orders','pattern_type':'LITERAL','principal':'User:alice',
      'host':'*','operation':'READ','permission':'ALLOW'}],'local_allows_everyone':false}""")
  record SourceAcls(List<SourceAcl> acls,
      @Schema(
          description = "Whether this cluster has `allow.everyone.if.no.acl.found`.") boolean localAllowsEveryone) {}

  record SourceAcl(String resourceType, String resourceName, String patternType, String principal, String host,
      String operation, String permission) {
    static SourceAcl of(Source.Acl acl) {
      return new SourceAcl(acl.resourceType(), acl.resourceName(), acl.patternType(), acl.principal(), acl.host(),
          acl.operation(), acl.permission());
    }
  }
}
