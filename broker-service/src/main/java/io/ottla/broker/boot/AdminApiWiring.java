package io.ottla.broker.boot;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.BalanceAdmin;
import io.ottla.broker.admin.BrokerAdmin;
import io.ottla.broker.admin.ConfigAdmin;
import io.ottla.broker.admin.GroupConfigAdmin;
import io.ottla.broker.admin.SecurityAdmin;
import io.ottla.broker.admin.SecurityView;
import io.ottla.broker.admin.TopicAdmin;
import io.ottla.broker.admin.monitor.MoveMonitor;
import io.ottla.broker.admin.monitor.NodeQueries;
import io.ottla.broker.admin.storage.StorageAdmin;
import io.ottla.broker.group.GroupAdmin;
import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.AuthenticationFilter;
import io.ottla.broker.http.api.BaseUrl;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.admin.brokers.BrokersController;
import io.ottla.broker.http.api.admin.brokers.ClustersController;
import io.ottla.broker.http.api.admin.brokers.MaintenanceController;
import io.ottla.broker.http.api.admin.configs.BrokerConfigsController;
import io.ottla.broker.http.api.admin.configs.GroupConfigsController;
import io.ottla.broker.http.api.admin.configs.TopicConfigsController;
import io.ottla.broker.http.api.admin.partitions.BalanceController;
import io.ottla.broker.http.api.admin.partitions.ElectionsController;
import io.ottla.broker.http.api.admin.partitions.PartitionsController;
import io.ottla.broker.http.api.admin.partitions.ReassignmentsController;
import io.ottla.broker.http.api.admin.security.AclsController;
import io.ottla.broker.http.api.admin.security.ApiKeysController;
import io.ottla.broker.http.api.admin.security.QuotasController;
import io.ottla.broker.http.api.admin.security.UsersController;
import io.ottla.broker.http.api.admin.storage.StorageController;
import io.ottla.broker.http.api.admin.topics.ShortTopicsController;
import io.ottla.broker.http.api.admin.topics.TopicsController;
import io.ottla.broker.http.api.docs.QueueTopic;
import io.ottla.broker.http.api.group.ConsumerBody;
import io.ottla.broker.http.api.group.GroupsController;
import io.ottla.broker.http.api.group.v3.ConsumerGroupsController;
import io.ottla.broker.http.api.group.v3.ConsumerLagsController;
import io.ottla.broker.http.api.group.v3.GroupConsumersController;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.queue.AuthorizedQueues;
import io.ottla.broker.queue.QueueAdmin;
import io.ottla.broker.queue.QueueAdmins;
import io.ottla.broker.queue.QueueFacade;
import io.ottla.broker.queue.TopicChangeWarnings;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.registry.AuthorizedRegistry;
import io.ottla.broker.registry.RegistryAdmin;
import io.ottla.broker.registry.RegistryFacade;
import io.ottla.broker.registry.SchemaAdmin;
import io.ottla.broker.registry.SubjectQueries;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.time.MonotonicClock;
import io.swagger.v3.oas.models.media.StringSchema;
import io.swagger.v3.oas.models.parameters.Parameter;
import io.swagger.v3.oas.models.parameters.PathParameter;
import io.swagger.v3.oas.models.parameters.QueryParameter;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springdoc.core.customizers.OperationCustomizer;
import org.springdoc.core.utils.SpringDocUtils;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.support.WebDataBinderFactory;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.method.support.ModelAndViewContainer;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.util.UriTemplate;

/** The controllers of the v3 admin API, and the per-request objects that their methods declare as arguments. */
@Configuration(proxyBeanMethods = false)
@Import({TopicsController.class, PartitionsController.class, ReassignmentsController.class, ElectionsController.class,
    TopicConfigsController.class, BrokerConfigsController.class, GroupConfigsController.class,
    ClustersController.class, BrokersController.class,
    MaintenanceController.class, ConsumerGroupsController.class, GroupConsumersController.class,
    ConsumerLagsController.class, UsersController.class, ApiKeysController.class, AclsController.class,
    ShortTopicsController.class, GroupsController.class, QuotasController.class, BalanceController.class,
    StorageController.class})
class AdminApiWiring implements HandlerMethodArgumentResolver {
  private final Map<Class<?>, Function<HttpServletRequest, ?>> arguments = new HashMap<>();
  private final BodyReader bodies;

  AdminApiWiring(AdminFacade adminFacade, RecordFacade recordFacade, GroupFacade groupFacade, QueueFacade queueFacade,
      QueueAdmins queueAdmins, BrokerView view, NodeConfig config, NodeQueries nodes,
      RegistryFacade registry) {
    bodies = new BodyReader(config.http().maxBodyBytes());
    Function<HttpServletRequest, RequestContext> context = AuthenticationFilter::context;
    Function<HttpServletRequest, AuthorizedAdmin> admin = context.andThen(adminFacade::forClient);
    Function<HttpServletRequest, RecordGateway> records = context.andThen(recordFacade::forClient);
    Function<HttpServletRequest, GroupGateway> groups = context.andThen(groupFacade::forClient);
    Function<HttpServletRequest, AuthorizedQueues> queues = context.andThen(queueFacade::forClient);
    arguments.put(TopicAdmin.class, admin.andThen(TopicAdmin::new));
    arguments.put(ConfigAdmin.class, admin.andThen(ConfigAdmin::new));
    arguments.put(GroupConfigAdmin.class, admin.andThen(GroupConfigAdmin::new));
    arguments.put(SchemaAdmin.class, admin.andThen(SchemaAdmin::new));
    arguments.put(AuthorizedRegistry.class, context.andThen(registry::forClient));
    arguments.put(SubjectQueries.class, context.andThen(registry::queries));
    arguments.put(RegistryAdmin.class, context.andThen(registry::admin));
    arguments.put(BrokerAdmin.class, admin.andThen(BrokerAdmin::new));
    arguments.put(BalanceAdmin.class, admin.andThen(BalanceAdmin::new));
    arguments.put(StorageAdmin.class,
        admin.andThen(cluster -> new StorageAdmin(cluster, nodes, MonotonicClock.system())));
    arguments.put(MoveMonitor.class, admin.andThen(cluster -> new MoveMonitor(cluster, nodes)));
    arguments.put(SecurityView.class, admin.andThen(SecurityView::new));
    arguments.put(SecurityAdmin.class, admin.andThen(SecurityAdmin::new));
    arguments.put(SecurityAdmin.PasswordChange.class,
        request -> new SecurityAdmin.PasswordChange(admin.apply(request), user(request)));
    arguments.put(GroupAdmin.class,
        request -> new GroupAdmin(admin.apply(request), groups.apply(request), records.apply(request),
            ApiFilter.memory(request)));
    arguments.put(AuthorizedQueues.class, request -> queues.apply(request).onTopic(queueTopic(request)));
    arguments.put(QueueAdmin.class,
        request -> queueAdmins.forClient(context.apply(request)).onTopic(queueTopic(request)));
    arguments.put(TopicChangeWarnings.class, request -> new TopicChangeWarnings(queues.apply(request),
        admin.apply(request), records.apply(request), view::recordTimeMs));
    arguments.put(Resources.class, request -> new Resources(BaseUrl.v3(request) + "/clusters", view.clusterId(),
        ClientListener.namesConfluent(request)));
    arguments.put(RecordGateway.class, records);
    arguments.put(GroupGateway.class, groups);
    arguments.put(RequestContext.class, context);
    arguments.put(HeldMemory.class, ApiFilter::memory);
    arguments.put(ClientListener.class, ClientListener::of);
    arguments.put(BaseUrl.class, BaseUrl::of);
    SpringDocUtils.getConfig().addRequestWrapperToIgnore(ConsumerBody.class);
    arguments.keySet().forEach(SpringDocUtils.getConfig()::addRequestWrapperToIgnore);
  }

  /** See {@link QueueTopic}. */
  private static @Nullable String queueTopic(HttpServletRequest request) {
    return request.getAttribute(HandlerMapping.BEST_MATCHING_HANDLER_ATTRIBUTE) instanceof HandlerMethod handler
        && request.getQueryString() != null && QueueTopic.appliesTo(handler.getMethod())
            ? request.getParameter(QueueTopic.PARAMETER) : null;
  }

  private static String user(HttpServletRequest request) {
    return String
        .valueOf(((Map<?, ?>) request.getAttribute(HandlerMapping.URI_TEMPLATE_VARIABLES_ATTRIBUTE)).get("user"));
  }

  @Override
  public boolean supportsParameter(MethodParameter parameter) {
    return arguments.containsKey(parameter.getParameterType()) || parameter.getParameterType() == ConsumerBody.class;
  }

  @Override
  public Object resolveArgument(MethodParameter parameter, @Nullable ModelAndViewContainer container,
      NativeWebRequest web, @Nullable WebDataBinderFactory binders) throws IOException {
    HttpServletRequest request = Objects.requireNonNull(web.getNativeRequest(HttpServletRequest.class));
    Function<HttpServletRequest, ?> argument = arguments.get(parameter.getParameterType());
    return argument == null ? ConsumerBody.read(bodies, request) : argument.apply(request);
  }

  /**
   * Documents the path variables that a method does not declare, such as {@code cluster}, in the order of the path, and
   * the parameter {@link QueueTopic}.
   */
  @Bean
  static OperationCustomizer undeclaredParameters() {
    return (operation, handler) -> {
      String path = Stream.of(handler.getBeanType(), handler.getMethod())
          .map(element -> AnnotatedElementUtils.findMergedAnnotation(element, RequestMapping.class))
          .filter(Objects::nonNull).flatMap(mapping -> Arrays.stream(mapping.path()).limit(1))
          .collect(Collectors.joining());
      List<String> names = new UriTemplate(path).getVariableNames();
      List<Parameter> parameters = new ArrayList<>(Objects.requireNonNullElse(operation.getParameters(), List.of()));
      for (String name : names) {
        if (parameters.stream().noneMatch(known -> known.getName().equals(name))) {
          parameters.add(names.indexOf(name), new PathParameter().name(name).schema(new StringSchema()));
        }
      }
      if (QueueTopic.appliesTo(handler.getMethod())) {
        parameters.add(new QueryParameter().name(QueueTopic.PARAMETER).description(QueueTopic.DESCRIPTION)
            .schema(new StringSchema()));
      }
      return parameters.isEmpty() ? operation : operation.parameters(parameters);
    };
  }
}
