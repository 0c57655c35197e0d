package io.ottla.broker.http.api.group;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.ConfigAdmin;
import io.ottla.broker.group.ConsumerSettings;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.group.OffsetReset;
import io.ottla.broker.group.core.Assignment;
import io.ottla.broker.group.core.GroupDescription.MemberDescription;
import io.ottla.broker.group.core.Subscription;
import io.ottla.broker.http.api.BaseUrl;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.UnknownNames;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.http.api.group.ConsumerSchemas.AssignedPartition;
import io.ottla.broker.http.api.group.ConsumerSchemas.CreateConsumerRequest;
import io.ottla.broker.http.api.group.ConsumerSchemas.PartitionsRequest;
import io.ottla.broker.http.api.group.ConsumerSchemas.SubscriptionRequest;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.ExampleObject;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Creates, subscribes and deletes consumers. The group's coordinator holds their state, so any broker serves them. */
@RestController
@RequestMapping(path = "/consumers/{group}", produces = MediaTypes.V2)
@Tag(name = "Consumers")
public final class ConsumersController {
  /** How long a subscribe request waits for other consumers to release partitions, which they do in their next poll. */
  private static final long JOIN_MS = 500;

  private final AdminFacade adminFacade;
  private final RecordFacade recordFacade;
  private final GroupFacade groupFacade;
  private final NodeConfig config;

  ConsumersController(AdminFacade adminFacade, RecordFacade recordFacade, GroupFacade groupFacade, NodeConfig config) {
    this.adminFacade = adminFacade;
    this.recordFacade = recordFacade;
    this.groupFacade = groupFacade;
    this.config = config;
  }

  @Operation(operationId = "createConsumer", summary = "Create a consumer",
      description = "The consumer reads nothing until it subscribes, and expires after five minutes without a request.")
  @ApiResponse(responseCode = "200", description = "The new consumer.")
  @ApiDoc(body = CreateConsumerRequest.class, headers = ResponseHeader.CONSUMER_WARNING,
      example = "{'name':'reader-1','format':'json','auto.offset.reset':'earliest'}",
      errors = ErrorResponse.CONSUMER_CONFLICT)
  @PostMapping
  ResponseEntity<ConsumerView> create(GroupGateway groups, BaseUrl base, ClientListener listener,
      RequestContext context, @PathVariable String group,
      @RequestBody(required = false) ConsumerBody body) {
    ConsumerCreation creation = body.creation(listener);
    ConsumerSettings settings = creation.settings(config.offsetReset(),
        new ConfigAdmin(adminFacade.forClient(context)).consumerTimeouts(config.groups()));
    String name = Objects.requireNonNullElseGet(creation.name(), () -> "consumer-" + UUID.randomUUID());
    if ((group + name).chars().anyMatch(Character::isISOControl)) {
      throw ErrorCode.INVALID_GROUP_ID.exception("Group and consumer names must not contain control characters.");
    }
    try {
      groups.call(new GroupCall.CreateMember(group, name, settings.toStored()));
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.MEMBER_EXISTS || !isOwn(groups, group, name, settings)) {
        throw e;
      }
    }
    return ResponseEntity.ok().headers(Warnings.headers(creation.warnings()))
        .body(new ConsumerView(name, base.root() + "/consumers/" + encoded(group) + "/instances/" + encoded(name)));
  }

  /** Returns whether an earlier attempt of this request, whose response was lost, created the existing consumer. */
  private static boolean isOwn(GroupGateway groups, String group, String name, ConsumerSettings settings) {
    try {
      MemberDescription existing = groups.call(new GroupCall.DescribeMember(group, name));
      return ConsumerSettings.of(existing.settings()).creation().equals(settings.creation());
    } catch (OttlaException e) {
      return false;
    }
  }

  private static String encoded(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }

  @Operation(operationId = "deleteConsumer", summary = "Delete a consumer")
  @ApiResponse(responseCode = "204", description = "The group assigns its partitions to the other consumers.")
  @DeleteMapping("/instances/{instance}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void delete(GroupGateway groups, @PathVariable String group, @PathVariable String instance) {
    groups.call(new GroupCall.DeleteMember(group, instance));
  }

  @Operation(operationId = "subscribe", summary = "Subscribe to topics", description = "Replaces the previous "
      + "subscription. The group assigns each partition of these topics to one of its consumers.")
  @ApiResponse(responseCode = "204", description = "The consumer has its partitions, or gets them on their release.")
  @ApiDoc(body = SubscriptionRequest.class, headers = ResponseHeader.CONSUMER_WARNING,
      examples = {@ExampleObject(name = "names", summary = "By name", value = "{'topics':['orders']}"),
          @ExampleObject(name = "pattern", summary = "By pattern", value = "{'topic_pattern':'orders.*'}")},
      errors = ErrorResponse.CONSUMER_CONFLICT)
  @PostMapping("/instances/{instance}/subscription")
  ResponseEntity<Void> subscribe(RequestContext context, @PathVariable String group, @PathVariable String instance,
      @RequestBody(required = false) ConsumerBody body) {
    body.requireNoFilter();
    return join(context, group, instance, body.subscription(), body.ignoredFields("topics", "topic_pattern"));
  }

  @Operation(operationId = "describeSubscription", summary = "Describe a consumer's subscription")
  @ApiResponse(responseCode = "200", description = "The topics and partitions.")
  @GetMapping("/instances/{instance}/subscription")
  SubscriptionView subscription(GroupGateway groups, @PathVariable String group, @PathVariable String instance) {
    MemberDescription member = groups.call(new GroupCall.DescribeMember(group, instance));
    SortedMap<String, List<Integer>> assigned = new TreeMap<>();
    member.assigned()
        .forEach(one -> assigned.computeIfAbsent(one.topic(), _ -> new ArrayList<>()).add(one.partition()));
    SortedSet<String> topics = new TreeSet<>(assigned.keySet());
    if (member.subscription() instanceof Subscription.Names(SortedSet<String> names)) {
      topics.addAll(names);
    }
    return new SubscriptionView(List.copyOf(topics),
        assigned.entrySet().stream().map(one -> Map.of(one.getKey(), one.getValue())).toList());
  }

  @Operation(operationId = "unsubscribe", summary = "End a subscription or an assignment")
  @ApiResponse(responseCode = "204", description = "The consumer has no partitions.")
  @ApiDoc(ignoresBody = true, errors = ErrorResponse.CONSUMER_CONFLICT)
  @DeleteMapping("/instances/{instance}/subscription")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void unsubscribe(GroupGateway groups, @PathVariable String group, @PathVariable String instance) {
    groups.call(new GroupCall.Subscribe(group, instance, new Subscription.None()));
  }

  @Operation(operationId = "assignPartitions", summary = "Assign partitions manually", description = "Instead of a "
      + "subscription: the consumer reads exactly these partitions, even if other consumers also read them.")
  @ApiResponse(responseCode = "204", description = "The consumer has these partitions.")
  @ApiDoc(body = PartitionsRequest.class, example = ConsumerSchemas.PARTITIONS_EXAMPLE,
      headers = ResponseHeader.CONSUMER_WARNING, errors = ErrorResponse.CONSUMER_CONFLICT)
  @PostMapping("/instances/{instance}/assignments")
  ResponseEntity<Void> assign(RequestContext context, @PathVariable String group, @PathVariable String instance,
      @RequestBody(required = false) ConsumerBody body) {
    body.requireNoFilter();
    return join(context, group, instance, new Subscription.Partitions(body.requiredPartitions()),
        body.ignoredFields("partitions"));
  }

  @Operation(operationId = "listAssignments", summary = "List a consumer's partitions")
  @ApiResponse(responseCode = "200", description = "The partitions that the consumer or its group has assigned.")
  @GetMapping("/instances/{instance}/assignments")
  AssignmentsView assignments(GroupGateway groups, @PathVariable String group, @PathVariable String instance) {
    return new AssignmentsView(groups.call(new GroupCall.DescribeMember(group, instance)).assigned().stream()
        .map(one -> new AssignedPartition(one.topic(), one.partition())).toList());
  }

  /**
   * Subscribes the consumer and, unless the offset reset policy is {@code none}, initializes its position in each
   * assigned partition. The consumer then receives every record that is produced to those partitions afterwards. If a
   * partition has no leader, a later poll initializes its position; with {@code latest}, the response warns of this.
   */
  private ResponseEntity<Void> join(RequestContext context, String group, String instance, Subscription subscription,
      List<String> bodyWarnings) {
    SubscriptionCheck.requireLegalNames(subscription);
    GroupGateway groups = groupFacade.forClient(context);
    ConsumerSettings settings =
        ConsumerSettings.of(groups.call(new GroupCall.DescribeMember(group, instance)).settings());
    Assignment assignment = groups.call(new GroupCall.Subscribe(group, instance, subscription));
    if (!assignment.complete()) {
      assignment = groups.call(new GroupCall.AwaitAssignment(group, instance, JOIN_MS));
    }
    if (!settings.offsetReset().equals(OffsetReset.NONE)) {
      assignment =
          new OffsetReset(groups, recordFacade.forClient(context), System::currentTimeMillis).begin(group, instance,
              settings, assignment);
    }
    List<String> warnings = new ArrayList<>();
    SubscriptionCheck.warning(subscription, adminFacade.forClient(context).visibleImage()).ifPresent(warnings::add);
    List<String> unplaced = assignment.parts().stream().filter(part -> part.position() == null)
        .map(part -> part.topic() + "-" + part.id().partition()).toList();
    if (settings.offsetReset().equals("latest") && !unplaced.isEmpty()) {
      warnings.add("These partitions have no leader: " + UnknownNames.quoted(unplaced)
          + ". The consumer will start at the end offsets that a later poll finds.");
    }
    warnings.addAll(bodyWarnings);
    return ResponseEntity.noContent().headers(Warnings.headers(warnings)).build();
  }

  @ApiDoc(example = "{'instance_id':'reader-1',"
      + "'base_uri':'http://localhost:8081/consumers/readers/instances/reader-1'}")
  record ConsumerView(@Schema(description = "The consumer's name.") String instanceId,
      @Schema(description = "The consumer's URL. Every other broker serves the same path.") String baseUri) {}

  @ApiDoc(example = "{'topics':['orders'],'partitions':[{'orders':[0,1,2]}]}")
  record SubscriptionView(@Schema(description = "The subscribed and the assigned topics.") List<String> topics,
      @Schema(description = "The assigned partitions, by topic.") List<Map<String, List<Integer>>> partitions) {}

  @ApiDoc(example = ConsumerSchemas.PARTITIONS_EXAMPLE)
  record AssignmentsView(List<AssignedPartition> partitions) {}
}
