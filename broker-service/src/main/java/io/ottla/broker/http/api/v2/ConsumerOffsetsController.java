package io.ottla.broker.http.api.v2;

import io.ottla.broker.admin.GroupAdmin;
import io.ottla.broker.coordinator.GroupCall;
import io.ottla.broker.gateway.GroupGateway;
import io.ottla.broker.gateway.RecordGateway;
import io.ottla.broker.group.Assignment;
import io.ottla.broker.group.OffsetCommit;
import io.ottla.broker.group.Position;
import io.ottla.broker.group.TopicPartition;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.v2.CommittedView.CommittedOffsetView;
import io.ottla.common.config.NodeConfig.HttpLimits;
import io.ottla.common.error.ErrorCode;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Where groups are, and where their consumers read on. */
@RestController
@RequestMapping(path = "/consumers/{group}", produces = MediaTypes.V2)
public final class ConsumerOffsetsController {
  private final PerRequest<GroupGateway> groups;
  private final PerRequest<RecordGateway> records;
  private final BodyReader bodies;

  /** Asks {@code groups}, and {@code records} where partitions begin and end. */
  public ConsumerOffsetsController(PerRequest<GroupGateway> groups, PerRequest<RecordGateway> records,
      HttpLimits limits) {
    this.groups = groups;
    this.records = records;
    this.bodies = new BodyReader(limits.maxBodyBytes());
  }

  // ---- commits

  /** Commits what was delivered, or the offsets in the body. */
  @PostMapping("/instances/{instance}/offsets")
  public void commit(@PathVariable String group, @PathVariable String instance, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    ConsumerBody body = ConsumerBody.read(bodies, request);
    for (String name : List.of("topic", "partition", "offset", "next_offset")) {
      if (QueryParameters.text(request, name) != null) {
        throw ErrorCode.INVALID_QUERY_PARAMETER
            .exception("A commit does not take the query parameter '" + name + "'. Send the body "
                + ConsumerBody.COMMIT_EXAMPLE + ".");
      }
    }
    groups.of(request).call(body.hasNoOffsets()
        ? new GroupCall.CommitDelivered(group, instance)
        : new GroupCall.Commit(group, instance, body.commits()));
    if (ClientListener.namesConfluent(request)) {
      response.setContentType(MediaTypes.V2);
      response.getOutputStream().write(new byte[] {'[', ']'});
    } else {
      response.setStatus(HttpServletResponse.SC_NO_CONTENT);
    }
  }

  /** What a consumer's group has committed. */
  @GetMapping("/instances/{instance}/offsets")
  public CommittedView committed(@PathVariable String group, @PathVariable String instance, HttpServletRequest request)
      throws IOException {
    groups.of(request).call(new GroupCall.DescribeMember(group, instance)); // it must be there
    return committed(group, request);
  }

  /** What a group has committed. */
  @GetMapping("/offsets")
  public CommittedView committed(@PathVariable String group, HttpServletRequest request) throws IOException {
    SortedSet<TopicPartition> wanted = ConsumerBody.read(bodies, request).partitions();
    String topic = request.getParameter("topic");
    String partition = request.getParameter("partition");
    if (partition != null && topic == null) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'partition' needs 'topic'.");
    }
    @Nullable
    Integer number = partition == null ? null : Integer.valueOf(PathParameters.partition(partition));
    List<CommittedOffsetView> committed = new ArrayList<>();
    GroupAdmin.charged(groups.of(request).call(new GroupCall.Committed(group)), ApiFilter.memory(request)).stream()
        .filter(one -> wanted == null || wanted.remove(one.partition()))
        .filter(one -> topic == null || one.partition().topic().equals(topic))
        .filter(one -> number == null || one.partition().partition() == number)
        .map(ConsumerOffsetsController::view).forEach(committed::add);
    if (wanted != null && ClientListener.of(request).showsMissingCommits()) {
      wanted.forEach(one -> committed.add(new CommittedOffsetView(one.topic(), one.partition(), -1, "")));
    }
    return new CommittedView(committed);
  }

  private static CommittedOffsetView view(OffsetCommit committed) {
    return new CommittedOffsetView(committed.partition().topic(), committed.partition().partition(),
        committed.position().offset(), committed.metadata());
  }

  /** Commits for a reader without a consumer. */
  @PutMapping("/offsets")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  public void commitForGroup(@PathVariable String group, HttpServletRequest request) throws IOException {
    List<OffsetCommit> commits = ConsumerBody.read(bodies, request).nextOffsets();
    if (commits.isEmpty()) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'offsets' is missing or empty.");
    }
    groups.of(request).call(new GroupCall.CommitForGroup(group, commits));
  }

  // ---- positions

  /** Reads on at offsets, or at times. */
  @PostMapping("/instances/{instance}/positions")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  public void seek(@PathVariable String group, @PathVariable String instance, HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    ConsumerBody body = ConsumerBody.read(bodies, request);
    List<GroupCall.Target> targets = new ArrayList<>();
    body.offsets().forEach((partition, offset) -> targets.add(target(partition, offset)));
    var times = body.timestamps();
    if (targets.isEmpty() && times.isEmpty()) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'offsets' and 'timestamps' are missing or empty.");
    }
    Set<TopicPartition> all = new TreeSet<>(times.keySet());
    targets.forEach(target -> all.add(target.partition()));
    requireAssigned(group, instance, all, request);
    times.forEach((partition, time) -> targets
        .add(target(partition, records.of(request).offsetAt(partition.topic(), partition.partition(), time).offset())));
    groups.of(request).call(new GroupCall.Seek(group, instance, targets));
    body.warnOfOtherFields(response, "offsets", "timestamps");
  }

  /** Reads on at the first records. */
  @PostMapping("/instances/{instance}/positions/beginning")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  public void seekToBeginning(@PathVariable String group, @PathVariable String instance, HttpServletRequest request)
      throws IOException {
    seek(group, instance, request, one -> records.of(request).offsets(one.topic(), one.partition()).beginning());
  }

  /** Reads on with what comes from now on. */
  @PostMapping("/instances/{instance}/positions/end")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  public void seekToEnd(@PathVariable String group, @PathVariable String instance, HttpServletRequest request)
      throws IOException {
    seek(group, instance, request, one -> records.of(request).offsets(one.topic(), one.partition()).end());
  }

  private void seek(String group, String instance, HttpServletRequest request, ToLongFunction<TopicPartition> offset)
      throws IOException {
    SortedSet<TopicPartition> partitions = ConsumerBody.read(bodies, request).requiredPartitions();
    requireAssigned(group, instance, partitions, request);
    groups.of(request).call(new GroupCall.Seek(group, instance,
        partitions.stream().map(partition -> target(partition, offset.applyAsLong(partition))).toList()));
  }

  private static GroupCall.Target target(TopicPartition partition, long offset) {
    return new GroupCall.Target(partition, new Position(offset, -1));
  }

  /** Before anybody is asked about partitions that may not exist. */
  private void requireAssigned(String group, String instance, Collection<TopicPartition> partitions,
      HttpServletRequest request) {
    Assignment assignment = groups.of(request).call(new GroupCall.AwaitAssignment(group, instance, 0));
    Set<TopicPartition> assigned = assignment.parts().stream()
        .map(part -> new TopicPartition(part.topic(), part.id().partition())).collect(Collectors.toSet());
    partitions.stream().filter(partition -> !assigned.contains(partition)).findFirst().ifPresent(partition -> {
      throw ErrorCode.PARTITION_NOT_ASSIGNED.exception("No current assignment for partition " + partition);
    });
  }
}
