package io.ottla.broker.http.api.v3;

import io.ottla.broker.coordinator.GroupCall;
import io.ottla.broker.gateway.GroupGateway;
import io.ottla.broker.gateway.PartitionOffsets;
import io.ottla.broker.gateway.RecordGateway;
import io.ottla.broker.group.GroupDescription.MemberDescription;
import io.ottla.broker.group.OffsetCommit;
import io.ottla.broker.group.TopicPartition;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** How far consumer groups are behind. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/consumer-groups/{group}", produces = MediaTypes.JSON)
public final class ConsumerLagsController {
  /** The memory that a request takes for each partition. */
  private static final long PARTITION_BYTES = 400;

  private final PerRequest<GroupGateway> groups;
  private final PerRequest<RecordGateway> records;

  /** Asks {@code groups} where they are, and {@code records} where partitions end. */
  public ConsumerLagsController(PerRequest<GroupGateway> groups, PerRequest<RecordGateway> records) {
    this.groups = groups;
    this.records = records;
  }

  /** The lag of a group in all. */
  @Operation(operationId = "describeLagSummary", tags = "Consumers", summary = "How far a group is behind in all",
      description = "503 while a partition has no leader, since the sum is not known then.")
  @ApiResponse(responseCode = "200", description = "The sum, and the partition with the largest lag.",
      useReturnTypeSchema = true)
  @GetMapping("/lag-summary")
  public ConsumerGroupLagSummaryResource summary(@PathVariable String cluster, @PathVariable String group,
      HttpServletRequest request) {
    List<PartitionLag> lags = lags(group, _ -> true, request);
    requireLeaders(lags);
    return new ConsumerGroupMaker(Resources.of(request, cluster), group).summary(lags,
        ClientListener.namesConfluent(request));
  }

  private static void requireLeaders(List<PartitionLag> lags) {
    lags.stream().filter(one -> one.range() == null).findFirst().map(PartitionLag::partition).ifPresent(one -> {
      throw new OttlaException(ErrorCode.LEADER_NOT_AVAILABLE,
          "Partition " + one.partition() + " of topic " + one.topic() + " has no leader at the moment.");
    });
  }

  /** The lag of a group in each partition. */
  @Operation(operationId = "listLags", tags = "Consumers", summary = "How far a group is behind in each partition")
  @ApiResponse(responseCode = "200",
      description = "Each partition that has a consumer, a commit or a start position, by topic and number.",
      useReturnTypeSchema = true)
  @GetMapping("/lags")
  public Collection<ConsumerLagResource> lags(@PathVariable String cluster, @PathVariable String group,
      HttpServletRequest request) {
    ConsumerGroupMaker make = new ConsumerGroupMaker(Resources.of(request, cluster), group);
    return make.list("KafkaConsumerLagList", "/lags", new MappedList<>(lags(group, _ -> true, request), make::lag));
  }

  /** The lag of a group in one partition. */
  @Operation(operationId = "describeLag", tags = "Consumers", summary = "How far a group is behind in a partition")
  @ApiResponse(responseCode = "200",
      description = "The lag; 404 when the partition has no consumer, commit or start position.",
      useReturnTypeSchema = true)
  @GetMapping("/lags/{topic}/partitions/{partition}")
  public ConsumerLagResource lag(@PathVariable String cluster, @PathVariable String group, @PathVariable String topic,
      @PathVariable String partition, HttpServletRequest request) {
    TopicPartition wanted = new TopicPartition(topic, PathParameters.partition(partition));
    ConsumerGroupMaker make = new ConsumerGroupMaker(Resources.of(request, cluster), group);
    return lags(group, wanted::equals, request).stream().findFirst().map(make::lag).orElseThrow(
        () -> ErrorCode.NOT_FOUND
            .exception("Group " + group + " neither reads partition " + wanted + " nor has an offset there."));
  }

  /**
   * Confluent's schema has no unknown lag. In that dialect a partition without a position is left out, and a missing
   * leader fails the request.
   */
  private List<PartitionLag> lags(String group, Predicate<TopicPartition> wanted, HttpServletRequest request) {
    boolean confluent = ClientListener.namesConfluent(request);
    HeldMemory memory = ApiFilter.memory(request);
    Map<TopicPartition, String> consumers = new HashMap<>();
    groups.of(request).call(new GroupCall.DescribeGroup(group)).members().stream()
        .sorted(Comparator.comparing((MemberDescription member) -> !member.subscription().isShared()))
        .forEach(member -> member.assigned().forEach(partition -> consumers.putIfAbsent(partition, member.id())));
    memory.addUpToAll(consumers.size() * PARTITION_BYTES);
    Map<TopicPartition, Long> positions = groups.of(request).call(new GroupCall.Committed(group, true)).stream()
        .collect(Collectors.toMap(OffsetCommit::partition, one -> one.position().offset()));
    memory.addUpToAll(positions.size() * PARTITION_BYTES);
    SortedSet<TopicPartition> partitions = new TreeSet<>(positions.keySet());
    partitions.addAll(confluent ? Set.of() : consumers.keySet());
    partitions.removeIf(wanted.negate());
    Map<TopicPartition, PartitionOffsets> ranges = new HashMap<>();
    partitions.stream()
        .collect(Collectors.groupingBy(TopicPartition::topic,
            Collectors.mapping(TopicPartition::partition, Collectors.toList())))
        .forEach((topic, some) -> records.of(request).ranges(topic, some, memory)
            .forEach((partition, range) -> ranges.put(new TopicPartition(topic, partition), range)));
    List<PartitionLag> lags = partitions.stream().map(partition -> new PartitionLag(partition, positions.get(partition),
        ranges.get(partition), consumers.getOrDefault(partition, ""))).toList();
    if (confluent) {
      requireLeaders(lags);
    }
    return lags;
  }
}
