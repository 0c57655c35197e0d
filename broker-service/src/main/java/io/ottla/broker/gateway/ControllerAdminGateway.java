package io.ottla.broker.gateway;

import io.ottla.broker.lifecycle.ControllerCalls;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.random.RandomSource;
import io.ottla.common.security.Caller;
import io.ottla.common.wire.AdminRequest;
import io.ottla.common.wire.AdminResponse;
import io.ottla.common.wire.AlterClusterConfigsRequest;
import io.ottla.common.wire.AlterSecurityRequest;
import io.ottla.common.wire.AlterTopicConfigsRequest;
import io.ottla.common.wire.CreateOffsetsTopicRequest;
import io.ottla.common.wire.CreatePartitionsRequest;
import io.ottla.common.wire.CreatePartitionsResponse;
import io.ottla.common.wire.CreateTopicRequest;
import io.ottla.common.wire.CreateTopicResponse;
import io.ottla.common.wire.DecommissionBrokerRequest;
import io.ottla.common.wire.DeleteTopicRequest;
import io.ottla.common.wire.ElectLeadersRequest;
import io.ottla.common.wire.ElectLeadersResponse;
import io.ottla.common.wire.ReassignPartitionsRequest;
import io.ottla.common.wire.ReassignPartitionsResponse;
import io.ottla.common.wire.UnregisterBrokerRequest;
import io.ottla.common.wire.UpdateFeaturesRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Administration carried to the active controller. A topic's id is chosen here, so that the controllers recognise a
 * creation that is sent again because its answer was lost: a failover of theirs is then invisible to a client that
 * waits. Any thread that may block.
 */
public final class ControllerAdminGateway implements AdminGateway {
  private static final Duration CATCH_UP_WAIT = Duration.ofMillis(500);
  private static final int MAX_IDS = 20;

  private final ControllerCalls controllers;
  private final BrokerView view;
  private final AppliedEverywhere applied;
  private final RandomSource random;
  private final @Nullable List<Caller> clients;

  /**
   * Uses the broker's own way to the active controller.
   *
   * @param random chooses topic ids; used by many threads at once
   * @param clients the callers that the controller must authorize, or null if there are none
   */
  public ControllerAdminGateway(ControllerCalls controllers, BrokerView view, AppliedEverywhere applied,
      RandomSource random, @Nullable List<Caller> clients) {
    this.controllers = controllers;
    this.view = view;
    this.applied = applied;
    this.random = random;
    this.clients = clients;
  }

  @Override
  @SuppressWarnings("unchecked") // each case answers with the type that its request declares
  public <R extends AdminResponse> R administer(AdminRequest<R> request) {
    R response = (R) switch (request) {
      case CreateTopicRequest create when !create.validateOnly() -> create(create);
      case CreatePartitionsRequest create -> createPartitions(create);
      case ElectLeadersRequest elect -> electAll(elect);
      case ReassignPartitionsRequest reassign -> reassignAll(reassign);
      // @formatter:off
      case CreateTopicRequest _, CreateOffsetsTopicRequest _, DeleteTopicRequest _, AlterTopicConfigsRequest _,
          AlterClusterConfigsRequest _, DecommissionBrokerRequest _, UnregisterBrokerRequest _, AlterSecurityRequest _,
          UpdateFeaturesRequest _ ->
          controllers.administer(request, clients);
      // @formatter:on
    };
    if (response.metadataIndex() > 0) {
      applied.await(response.metadataIndex());
    }
    return response;
  }

  /**
   * With a fresh id each time that a topic was deleted between the image here and the controller's: then nothing was
   * done.
   */
  private CreateTopicResponse create(CreateTopicRequest request) {
    for (int ids = 1;; ids++) {
      MetadataImage image = view.image();
      UUID id = random.nextUuid();
      try {
        return controllers.administer(request.withId(id, image.index()), clients);
      } catch (OttlaException e) {
        boolean mayChooseAgain = e.code() == ErrorCode.STALE_TOPIC_ID && ids < MAX_IDS && waitForChange(image);
        if (!mayChooseAgain) {
          return created(id, e);
        }
      }
    }
  }

  private boolean waitForChange(MetadataImage image) {
    try {
      return view.awaitIndex(image.index() + 1, CATCH_UP_WAIT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** After an unknown outcome the topic may be there: its id is used by this creation only. */
  private CreateTopicResponse created(UUID id, OttlaException failure) {
    MetadataImage image = view.image();
    TopicImage topic = failure.code().outcome() == Outcome.UNKNOWN ? image.topic(id).orElse(null) : null;
    if (topic == null) {
      throw failure;
    }
    return new CreateTopicResponse(id, topic.name(), topic.partitions().size(),
        topic.partition(0).map(first -> first.replicas().size()).orElse(0), image.index());
  }

  /** After an unknown outcome the topic may have as many partitions as were asked for. */
  private CreatePartitionsResponse createPartitions(CreatePartitionsRequest request) {
    try {
      return controllers.administer(request, clients);
    } catch (OttlaException e) {
      MetadataImage image = view.image();
      TopicImage topic = e.code().outcome() == Outcome.UNKNOWN ? image.topic(request.topic()).orElse(null) : null;
      if (topic == null || topic.partitions().size() != request.partitions()) {
        throw e;
      }
      return new CreatePartitionsResponse(request.partitions(), topic.partitions().getFirst().target().size(),
          image.index());
    }
  }

  /** The controller holds as many elections as fit an entry: asks until all are held. */
  private ElectLeadersResponse electAll(ElectLeadersRequest request) {
    List<ElectLeadersResponse.Elected> elected = new ArrayList<>();
    ElectLeadersResponse some;
    do {
      some = controllers.administer(request, clients);
      elected.addAll(some.elected());
    } while (some.more() && !some.elected().isEmpty());
    return new ElectLeadersResponse(List.copyOf(elected), some.failures(), some.more(), some.metadataIndex());
  }

  /** The controller refuses as BUSY what does not fit an entry: asks for those again. */
  private ReassignPartitionsResponse reassignAll(ReassignPartitionsRequest request) {
    ReassignPartitionsResponse response = controllers.administer(request, clients);
    List<ReassignPartitionsResponse.Answer> answers = new ArrayList<>(response.answers());
    List<Integer> left = busy(answers);
    while (!left.isEmpty()) {
      response = controllers
          .administer(new ReassignPartitionsRequest(left.stream().map(request.targets()::get).toList()), clients);
      for (int at = 0; at < left.size(); at++) {
        answers.set(left.get(at), response.answers().get(at));
      }
      List<Integer> still = busy(answers);
      if (still.size() == left.size()) {
        break;
      }
      left = still;
    }
    return new ReassignPartitionsResponse(List.copyOf(answers), response.metadataIndex());
  }

  /** Positions of those that did not fit the entry. */
  private static List<Integer> busy(List<ReassignPartitionsResponse.Answer> answers) {
    List<Integer> busy = new ArrayList<>();
    for (int at = 0; at < answers.size(); at++) {
      if (answers.get(at).error() == ErrorCode.BUSY) {
        busy.add(at);
      }
    }
    return busy;
  }
}
