package io.ottla.broker.http.console;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.monitor.ChangeLog;
import io.ottla.broker.admin.monitor.ClusterMonitor;
import io.ottla.broker.admin.monitor.MetadataBrowser;
import io.ottla.broker.admin.monitor.NodeQueries;
import io.ottla.broker.admin.monitor.Paging;
import io.ottla.broker.admin.monitor.PartitionMonitor;
import io.ottla.broker.admin.monitor.Problem;
import io.ottla.broker.admin.monitor.QuorumMonitor;
import io.ottla.broker.admin.monitor.QuorumView;
import io.ottla.broker.admin.monitor.RecentChanges;
import io.ottla.broker.admin.monitor.TopicMonitor;
import io.ottla.broker.admin.monitor.TopicMonitor.SortKey;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** The console's views of the cluster, its topics and its metadata log. */
@RestController
@RequestMapping(path = "/ottla/v1", produces = MediaTypes.JSON)
@Tag(name = "Console")
public final class MonitorController {
  private static final int PAGE_SIZE = 50;
  private static final int MAX_TOPICS = 500;
  private static final int MAX_PARTITIONS = 2_000;
  private static final int ENTRIES = 100;
  private static final int MAX_ENTRIES = 1_000;

  private final AdminFacade adminFacade;
  private final NodeQueries nodes;
  private final QuorumMonitor quorum;
  private final MetadataBrowser metadata;
  private final ChangeLog changes;
  private final NodeConfig config;

  @Schema(name = "BrokerSummaries")
  record Brokers(List<ClusterMonitor.BrokerSummary> brokers) {}

  @Schema(name = "ClusterHistory")
  record History(List<RecentChanges.RecentChange> changes) {}

  MonitorController(AdminFacade adminFacade, NodeQueries nodes, QuorumMonitor quorum, MetadataBrowser metadata,
      ChangeLog changes, NodeConfig config) {
    this.adminFacade = adminFacade;
    this.nodes = nodes;
    this.quorum = quorum;
    this.metadata = metadata;
    this.changes = changes;
    this.config = config;
  }

  @Operation(operationId = "consoleOverview", summary = "Count the topics, partitions and brokers")
  @ApiDoc(errors = ErrorResponse.NO_CONSOLE)
  @GetMapping("/overview")
  ClusterMonitor.Overview overview(RequestContext context) {
    ConsolePages.requireEnabled(config.console());
    return new ClusterMonitor(adminFacade.forClient(context), nodes).overview();
  }

  @Operation(operationId = "consoleHistory", summary = "List the latest changes of brokers, topics and partitions")
  @GetMapping("/history")
  History history(RequestContext context) {
    return new History(RecentChanges.of(adminFacade.forClient(context), changes));
  }

  @Operation(operationId = "consoleBrokers", summary = "List all brokers with their disk and heap usage")
  @GetMapping("/brokers")
  Brokers brokers(RequestContext context) {
    return new Brokers(new ClusterMonitor(adminFacade.forClient(context), nodes).brokers());
  }

  @Operation(operationId = "consoleQuorum", summary = "Describe the controller quorum")
  @GetMapping("/quorum")
  QuorumView quorum(RequestContext context) {
    return quorum.describe(adminFacade.forClient(context));
  }

  @Operation(operationId = "consoleTopics", summary = "List topics with their sizes")
  @Parameter(name = "q", in = ParameterIn.QUERY,
      description = "A part of the name, in any case.",
      schema = @Schema(implementation = String.class))
  @Parameter(name = "problem", in = ParameterIn.QUERY,
      description = "Only the topics with such a partition.",
      schema = @Schema(implementation = String.class,
          allowableValues = {"under_replicated", "under_min_isr", "offline"}))
  @Parameter(name = "internal", in = ParameterIn.QUERY,
      description = "Whether to include internal topics.",
      schema = @Schema(implementation = Boolean.class, defaultValue = "false"))
  @Parameter(name = "sort", in = ParameterIn.QUERY,
      description = "`name`, `partitions`, `replication_factor`, `under_replicated`, `offline` or `bytes`. The "
          + "prefix `-` reverses the order.",
      schema = @Schema(implementation = String.class, defaultValue = "name"))
  @Parameter(name = "page", in = ParameterIn.QUERY,
      description = "The number of the page.",
      schema = @Schema(implementation = Integer.class, minimum = "1", defaultValue = "1"))
  @Parameter(name = "page_size", in = ParameterIn.QUERY,
      description = "The limit for the entries of a page.",
      schema = @Schema(implementation = Integer.class, minimum = "1", maximum = "" + MAX_TOPICS,
          defaultValue = "" + PAGE_SIZE))
  @GetMapping("/topics")
  TopicMonitor.TopicList topics(RequestContext context, HttpServletRequest request, HeldMemory memory) {
    String sort = text(request, "sort");
    boolean descending = sort.startsWith("-");
    TopicMonitor.Query query = new TopicMonitor.Query(text(request, "q"), problem(request),
        QueryParameters.flag(request, "internal", false),
        sort.isEmpty() ? SortKey.NAME : choice("sort", sort.substring(descending ? 1 : 0), SortKey.values()),
        descending);
    return new TopicMonitor(adminFacade.forClient(context), nodes).list(query, paging(request, MAX_TOPICS), memory);
  }

  @Operation(operationId = "consolePartitions", summary = "List the partitions of all topics")
  @Parameter(name = "q", in = ParameterIn.QUERY,
      description = "A part of the topic's name, in any case.",
      schema = @Schema(implementation = String.class))
  @Parameter(name = "problem", in = ParameterIn.QUERY,
      description = "Only such partitions.",
      schema = @Schema(implementation = String.class,
          allowableValues = {"under_replicated", "under_min_isr", "offline"}))
  @Parameter(name = "broker", in = ParameterIn.QUERY,
      description = "Only the partitions with a replica on this broker.",
      schema = @Schema(implementation = Integer.class, minimum = "0"))
  @Parameter(name = "page", in = ParameterIn.QUERY,
      description = "The number of the page.",
      schema = @Schema(implementation = Integer.class, minimum = "1", defaultValue = "1"))
  @Parameter(name = "page_size", in = ParameterIn.QUERY,
      description = "The limit for the entries of a page.",
      schema = @Schema(implementation = Integer.class, minimum = "1", maximum = "" + MAX_PARTITIONS,
          defaultValue = "" + PAGE_SIZE))
  @Parameter(name = "internal", in = ParameterIn.QUERY,
      description = "Whether to include the healthy partitions of internal topics.",
      schema = @Schema(implementation = Boolean.class, defaultValue = "true"))
  @GetMapping("/partitions")
  PartitionMonitor.PartitionPage partitions(RequestContext context, HttpServletRequest request) {
    Integer broker =
        text(request, "broker").isEmpty() ? null : QueryParameters.number(request, "broker", 0, 0, Integer.MAX_VALUE);
    return new PartitionMonitor(adminFacade.forClient(context), nodes).list(text(request, "q"), problem(request),
        broker, QueryParameters.flag(request, "internal", true), paging(request, MAX_PARTITIONS));
  }

  @Operation(operationId = "consoleReplicas", summary = "Get the offsets and sizes of a topic's replicas")
  @GetMapping("/topics/{topic}/replicas")
  PartitionMonitor.TopicReplicas replicas(RequestContext context, @PathVariable String topic, HeldMemory memory) {
    return new PartitionMonitor(adminFacade.forClient(context), nodes).replicas(topic, memory);
  }

  @Operation(operationId = "consoleMetadataLog", summary = "Read the metadata log")
  @Parameter(name = "from", in = ParameterIn.QUERY,
      description = "The index of the first entry. The default is the start of the log.",
      schema = @Schema(implementation = Long.class, minimum = "1"))
  @Parameter(name = "max", in = ParameterIn.QUERY,
      description = "The limit for the number of entries.",
      schema = @Schema(implementation = Integer.class, minimum = "1", maximum = "" + MAX_ENTRIES,
          defaultValue = "" + ENTRIES))
  @ApiDoc(errors = ErrorResponse.METADATA_TRIMMED)
  @GetMapping("/metadata")
  MetadataBrowser.LogPage metadata(RequestContext context, HttpServletRequest request, HeldMemory memory) {
    String from = text(request, "from");
    if (!from.matches("|[1-9]\\d{0,17}")) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'from' must be a whole number of at least 1.");
    }
    return metadata.read(adminFacade.forClient(context), context, from.isEmpty() ? null : Long.valueOf(from),
        QueryParameters.number(request, "max", ENTRIES, 1, MAX_ENTRIES), memory);
  }

  private static String text(HttpServletRequest request, String name) {
    return Objects.requireNonNullElse(QueryParameters.text(request, name), "");
  }

  private static Paging paging(HttpServletRequest request, int maxSize) {
    return new Paging(QueryParameters.number(request, "page", 1, 1, Integer.MAX_VALUE),
        QueryParameters.number(request, "page_size", PAGE_SIZE, 1, maxSize));
  }

  private static @Nullable Problem problem(HttpServletRequest request) {
    String problem = text(request, "problem");
    return problem.isEmpty() ? null : choice("problem", problem, Problem.values());
  }

  private static <E extends Enum<E>> E choice(String parameter, String text, E[] choices) {
    List<String> names = Arrays.stream(choices).map(one -> one.name().toLowerCase(Locale.ROOT)).toList();
    if (!names.contains(text)) {
      throw ErrorCode.INVALID_QUERY_PARAMETER
          .exception("Query parameter '" + parameter + "' must be one of " + String.join(", ", names) + ".");
    }
    return choices[names.indexOf(text)];
  }
}
