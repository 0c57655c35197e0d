package io.ottla.broker.http.api.v3;

import io.ottla.broker.access.Access;
import io.ottla.broker.access.RequestContext;
import io.ottla.broker.http.api.ClientEntrance;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.TopicConfigs;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.util.AbstractList;
import java.util.List;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Lists the settings of all topics, or of all brokers, in one response. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}", produces = MediaTypes.JSON)
public final class AllConfigsController {
  private static final String WILDCARD = "-";

  private final PerRequest<BrokerView> view;
  private final Access access;

  /** @param access decides for which topics the caller may read settings */
  public AllConfigsController(PerRequest<BrokerView> view, Access access) {
    this.view = view;
    this.access = access;
  }

  /** Lists topic settings. The wildcard is also a legal topic name, and a topic of that name takes precedence. */
  @Operation(operationId = "listAllTopicConfigs", tags = "Settings", summary = "List the settings of all topics")
  @ApiResponse(responseCode = "200",
      description = "The settings of each topic on which the caller has DESCRIBE_CONFIGS.", useReturnTypeSchema = true)
  @GetMapping("/topics/-/configs")
  public Collection<TopicConfigResource> ofTopics(@PathVariable String cluster, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    RequestContext context = ClientEntrance.context(request);
    MetadataImage image = view.of(request).image();
    List<TopicImage> topics = image.topics().stream()
        .filter(topic -> topic.name().equals(WILDCARD) || image.topic(WILDCARD).isEmpty())
        .filter(topic -> access.allows(context, AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, topic.name()))
        .toList();
    return Collection.of("KafkaTopicConfigList", at.url("/topics/-/configs"), lazily(topics, image, at));
  }

  /**
   * Creates each element when it is serialized. With thousands of topics, the complete list would not fit in the heap.
   */
  private static List<TopicConfigResource> lazily(List<TopicImage> topics, MetadataImage image, Resources at) {
    List<String> names = List.copyOf(TopicConfigs.all().keySet());
    ConfigMaker make = new ConfigMaker(at, image);
    return new AbstractList<>() {
      @Override
      public TopicConfigResource get(int index) {
        TopicImage topic = topics.get(index / names.size());
        return make.topic(topic, image.topicConfig(topic, names.get(index % names.size())));
      }

      @Override
      public int size() {
        return topics.size() * names.size();
      }
    };
  }

  /** Lists broker settings. */
  @Operation(operationId = "listAllBrokerConfigs", tags = "Settings", summary = "List the settings of all brokers")
  @ApiResponse(responseCode = "200", description = "The effective settings of each broker.", useReturnTypeSchema = true)
  @GetMapping("/brokers/-/configs")
  public Collection<BrokerConfigResource> ofBrokers(@PathVariable String cluster, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    MetadataImage image = view.of(request).image();
    ConfigMaker make = new ConfigMaker(at, image);
    return Collection.of("KafkaBrokerConfigList", at.url("/brokers/-/configs"),
        image.brokers().values().stream().flatMap(broker -> make.of(broker).stream()).toList());
  }
}
