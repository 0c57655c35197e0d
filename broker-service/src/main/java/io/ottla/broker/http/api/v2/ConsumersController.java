package io.ottla.broker.http.api.v2;

import io.ottla.broker.coordinator.GroupCall;
import io.ottla.broker.gateway.ConsumerSettings;
import io.ottla.broker.gateway.GroupGateway;
import io.ottla.broker.gateway.OffsetReset;
import io.ottla.broker.group.Assignment;
import io.ottla.broker.group.GroupDescription.MemberDescription;
import io.ottla.broker.group.Subscription;
import io.ottla.broker.http.api.BaseUrl;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Consumers come, say what they read, and go. Their groups' coordinators know them, so that any broker answers. */
@RestController
@RequestMapping(path = "/consumers/{group}", produces = MediaTypes.V2)
public final class ConsumersController {
  /** How long a subscription waits for partitions that others hold: their next polls give them up. */
  private static final long JOIN_MS = 500;

  private final PerRequest<GroupGateway> groups;
  private final PerRequest<OffsetReset> reset;
  private final PerRequest<BrokerView> view;
  private final BodyReader bodies;
  private final NodeConfig config;

  /** Creates the controller. {@code view} shows which topics exist. */
  public ConsumersController(PerRequest<GroupGateway> groups, PerRequest<OffsetReset> reset,
      PerRequest<BrokerView> view, NodeConfig config) {
    this.groups = groups;
    this.reset = reset;
    this.view = view;
    this.config = config;
    this.bodies = new BodyReader(config.http().maxBodyBytes());
  }

  /** Makes a consumer. */
  @PostMapping
  public ConsumerView create(@PathVariable String group, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    ConsumerCreation body = ConsumerBody.read(bodies, request).creation();
    ConsumerSettings settings = body.settings(config.offsetReset(), config.groups());
    String given = body.name();
    String name = given == null ? "consumer-" + UUID.randomUUID() : given;
    requirePrintable(group);
    requirePrintable(name);
    try {
      groups.of(request).call(new GroupCall.CreateMember(group, name, settings.toStored()));
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.MEMBER_EXISTS || !isOwn(group, name, settings, request)) {
        throw e;
      }
    }
    body.warnings().forEach(warning -> Warnings.add(response, warning));
    return new ConsumerView(name,
        BaseUrl.of(request) + "/consumers/" + encoded(group) + "/instances/" + encoded(name));
  }

  /**
   * Whether a consumer that is there already was made by this very request, whose first answer was lost on the way
   * here.
   */
  private boolean isOwn(String group, String name, ConsumerSettings settings, HttpServletRequest request) {
    try {
      MemberDescription there = groups.of(request).call(new GroupCall.DescribeMember(group, name));
      return ConsumerSettings.of(there.settings()).creation().equals(settings.creation());
    } catch (OttlaException e) {
      return false; // somebody else's
    }
  }

  private static void requirePrintable(String name) {
    if (name.chars().anyMatch(Character::isISOControl)) {
      throw new OttlaException(ErrorCode.INVALID_GROUP_ID,
          "Names of groups and consumers have no control characters.");
    }
  }

  private static String encoded(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Ends a consumer. */
  @DeleteMapping("/instances/{instance}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  public void delete(@PathVariable String group, @PathVariable String instance, HttpServletRequest request) {
    groups.of(request).call(new GroupCall.DeleteMember(group, instance));
  }

  /** Subscribes to topics. */
  @PostMapping("/instances/{instance}/subscription")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  public void subscribe(@PathVariable String group, @PathVariable String instance, HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    ConsumerBody body = ConsumerBody.read(bodies, request);
    read(group, instance, body.subscription(), request, response);
    body.warnOfOtherFields(response, "topics", "topic_pattern");
  }

  /** What a consumer has subscribed to. */
  @GetMapping("/instances/{instance}/subscription")
  public SubscriptionView subscription(@PathVariable String group, @PathVariable String instance,
      HttpServletRequest request) {
    return SubscriptionView.of(groups.of(request).call(new GroupCall.DescribeMember(group, instance)));
  }

  /** Ends a subscription, or an assignment. */
  @DeleteMapping("/instances/{instance}/subscription")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  public void unsubscribe(@PathVariable String group, @PathVariable String instance, HttpServletRequest request) {
    groups.of(request).call(new GroupCall.Subscribe(group, instance, new Subscription.None()));
  }

  /** Chooses partitions, whoever else reads them. */
  @PostMapping("/instances/{instance}/assignments")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  public void assign(@PathVariable String group, @PathVariable String instance, HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    ConsumerBody body = ConsumerBody.read(bodies, request);
    read(group, instance, new Subscription.Partitions(body.requiredPartitions()), request, response);
    body.warnOfOtherFields(response, "partitions");
  }

  /** The partitions that a consumer has. */
  @GetMapping("/instances/{instance}/assignments")
  public AssignmentsView assignments(@PathVariable String group, @PathVariable String instance,
      HttpServletRequest request) {
    return AssignmentsView.of(groups.of(request).call(new GroupCall.DescribeMember(group, instance)).assigned());
  }

  /** Afterwards the consumer has its partitions, and a place in each: what is written from now on is not missed. */
  private void read(String group, String instance, Subscription subscription, HttpServletRequest request,
      HttpServletResponse response) {
    SubscriptionCheck.requireLegalNames(subscription);
    ConsumerSettings settings = ConsumerSettings
        .of(groups.of(request).call(new GroupCall.DescribeMember(group, instance)).settings());
    Assignment assignment = groups.of(request).call(new GroupCall.Subscribe(group, instance, subscription));
    if (!assignment.complete()) {
      assignment = groups.of(request).call(new GroupCall.AwaitAssignment(group, instance, JOIN_MS));
    }
    if (!settings.offsetReset().equals(OffsetReset.NONE)) {
      assignment = reset.of(request).begin(group, instance, settings, assignment);
    }
    SubscriptionCheck.warning(subscription, view.of(request).image())
        .ifPresent(warning -> Warnings.add(response, warning));
    List<String> unplaced = assignment.parts().stream().filter(part -> part.position() == null)
        .map(part -> part.topic() + "-" + part.id().partition()).toList();
    if (settings.offsetReset().equals("latest") && !unplaced.isEmpty()) {
      Warnings.add(response, "These partitions have no leader: " + UnknownNames.quoted(unplaced)
          + ". The consumer will start at the end that a later poll finds there.");
    }
  }
}
