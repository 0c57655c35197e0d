package io.ottla.broker.mirror.source;

import io.ottla.common.config.HostAndPort;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.mirror.Mirror;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/** Reads the consumer groups of a {@link Source}, whose rules apply. */
public final class SourceGroups {
  private static final String OFFSETS_TOPIC = "__consumer_offsets";
  private static final String SHARE = "share";
  /** The groups of Kafka Connect's workers have no committed offsets. */
  private static final String CONNECT = "connect";
  /** A filter that matches no ACL, because no topic has this name. */
  private static final AclBindingFilter NO_ACLS = new AclBindingFilter(
      new ResourcePatternFilter(ResourceType.TOPIC, ".", PatternType.LITERAL), AccessControlEntryFilter.ANY);

  private final Source source;

  /**
   * @param coordinators the consumer groups with their coordinators
   * @param unreachable the named groups whose coordinator is unknown, with the reasons
   * @param problems why the list may be incomplete
   */
  public record Listing(Map<String, HostAndPort> coordinators, Map<String, HostAndPort> shareGroups,
      Map<String, String> unreachable, List<String> problems) {}

  public record Offset(String topic, int partition, long offset, String metadata) {}

  SourceGroups(Source source) {
    this.source = source;
  }

  /** Lists the groups that a mirror selects, from all brokers. */
  public Listing list(List<HostAndPort> brokers, Mirror mirror) {
    Listing listing = new Listing(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new ArrayList<>());
    boolean isHidden = false;
    for (HostAndPort broker : brokers) {
      try {
        ListGroupsResponseData response = ((ListGroupsResponse) source
            .request(broker, new ListGroupsRequest.Builder(new ListGroupsRequestData())).get().body()).data();
        Errors error = Errors.forCode(response.errorCode());
        if (error != Errors.NONE && error != Errors.CLUSTER_AUTHORIZATION_FAILED) {
          throw SourceConnection.error(broker, "cannot list its groups: " + error + ".");
        }
        isHidden |= error != Errors.NONE;
        response.groups().stream()
            .filter(group -> !group.protocolType().equals(CONNECT) && mirror.selectsGroup(group.groupId()))
            .forEach(group -> (group.protocolType().equals(SHARE) ? listing.shareGroups() : listing.coordinators())
                .put(group.groupId(), broker));
      } catch (OttlaException e) {
        listing.problems().add(e.getMessage());
      }
    }
    if (isHidden || isClusterHidden()) {
      if (mirror.groups().stream().anyMatch(Mirror::isPrefix)) {
        listing.problems().add("The mirror's user needs DESCRIBE on the cluster in the source, which may otherwise "
            + "hide groups. Grant it, or select the groups by their full names.");
      }
      mirror.groups().stream().filter(group -> !Mirror.isPrefix(group) && mirror.selectsGroup(group)
          && !listing.coordinators().containsKey(group) && !listing.shareGroups().containsKey(group))
          .forEach(group -> find(group, listing));
    }
    if (lacksCoordinator()) {
      listing.problems()
          .add("Some groups have no coordinator in the source, because a partition of its offsets is offline.");
    }
    return listing;
  }

  /** Unlike a list, this request tells a group that the mirror may not describe from one that does not exist. */
  private void find(String group, Listing listing) {
    FindCoordinatorRequestData request = new FindCoordinatorRequestData()
        .setKeyType(FindCoordinatorRequest.CoordinatorType.GROUP.id()).setCoordinatorKeys(List.of(group));
    FindCoordinatorResponseData.Coordinator found =
        ((FindCoordinatorResponse) source.callAny(new FindCoordinatorRequest.Builder(request)).body()).coordinators()
            .getFirst();
    if (found.errorCode() == Errors.NONE.code()) {
      listing.coordinators().put(group, new HostAndPort(found.host(), found.port()));
    } else {
      listing.unreachable().put(group, describe(Errors.forCode(found.errorCode())));
    }
  }

  /** No broker lists the groups of such a partition, and none reports an error. */
  private boolean lacksCoordinator() {
    SourceMetadata.Topic offsets = source.metadata(List.of(OFFSETS_TOPIC)).topics().get(OFFSETS_TOPIC);
    return offsets != null && offsets.leaders().size() < offsets.partitions();
  }

  /** Without that permission, ListGroups silently omits groups. DescribeAcls needs the same one, and reports it. */
  private boolean isClusterHidden() {
    try {
      return source.describeAcls(NO_ACLS).error().error() == Errors.CLUSTER_AUTHORIZATION_FAILED;
    } catch (OttlaException e) {
      return false; // a compatible broker may lack the request
    }
  }

  /**
   * Requests a group's committed offsets. The result waits for the response, so that requests can be pipelined.
   *
   * @param stable whether to fail while a transaction may still change an offset in one of the topics
   */
  public Supplier<List<Offset>> offsets(String group, HostAndPort coordinator, Set<String> topics, boolean stable) {
    OffsetFetchRequestData request = new OffsetFetchRequestData().setRequireStable(stable)
        .setGroups(List.of(new OffsetFetchRequestData.OffsetFetchRequestGroup().setGroupId(group).setTopics(null)));
    Supplier<Reply> reply = source.request(coordinator, OffsetFetchRequest.Builder.forTopicNames(request, false));
    return () -> {
      OffsetFetchResponseData.OffsetFetchResponseGroup response =
          ((OffsetFetchResponse) reply.get().body()).group(group);
      if (response.errorCode() == Errors.GROUP_ID_NOT_FOUND.code()) {
        return List.of();
      }
      require(response.errorCode());
      List<Offset> offsets = new ArrayList<>();
      response.topics().stream().filter(topic -> topics.contains(topic.name()))
          .forEach(topic -> topic.partitions().forEach(one -> {
            require(one.errorCode());
            if (one.committedOffset() >= 0) {
              offsets.add(new Offset(topic.name(), one.partitionIndex(), one.committedOffset(),
                  Objects.requireNonNullElse(one.metadata(), "")));
            }
          }));
      return offsets;
    };
  }

  /** Returns whether a share group has a position in one of the topics, or the source does not tell. */
  public boolean mayShare(String group, HostAndPort coordinator, Set<String> topics) {
    DescribeShareGroupOffsetsRequestData request = new DescribeShareGroupOffsetsRequestData()
        .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup().setGroupId(group).setTopics(null)));
    try {
      return ((DescribeShareGroupOffsetsResponse) source
          .request(coordinator, new DescribeShareGroupOffsetsRequest.Builder(request)).get().body()).data().groups()
          .stream().anyMatch(one -> one.errorCode() != Errors.NONE.code()
              || one.topics().stream().anyMatch(topic -> topics.contains(topic.topicName())));
    } catch (OttlaException e) {
      return true;
    }
  }

  private static void require(short errorCode) {
    if (errorCode != Errors.NONE.code()) {
      throw SourceErrors.of(describe(Errors.forCode(errorCode)));
    }
  }

  private static String describe(Errors error) {
    return error == Errors.GROUP_AUTHORIZATION_FAILED
        ? "The mirror's user needs DESCRIBE on the group in the source."
        : "The source has returned " + error + " for the group's offsets.";
  }
}
