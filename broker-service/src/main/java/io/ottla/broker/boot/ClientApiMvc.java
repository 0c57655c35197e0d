package io.ottla.broker.boot;

import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.ClusterInterceptor;
import io.ottla.broker.http.api.CrossSiteFilter;
import io.ottla.broker.http.api.JsonBodyResolver;
import io.ottla.broker.http.api.StartedInterceptor;
import io.ottla.broker.http.api.options.FieldsFromQuery;
import io.ottla.broker.http.api.options.OptionCheck;
import io.ottla.broker.http.api.options.ParametersFromBody;
import io.ottla.broker.http.api.registry.RegistryInterceptor;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.NodeConfig;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.format.FormatterRegistry;
import org.springframework.http.MediaType;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.ContentNegotiationConfigurer;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/** Configures Spring MVC for the client API. {@link Accept} replaces Spring's content negotiation. */
@Configuration(proxyBeanMethods = false)
class ClientApiMvc implements WebMvcConfigurer {
  private static final List<String> API = List.of("/", "/brokers", "/topics", "/topics/**", "/consumers/**",
      "/admin/**", "/queues/**", "/subscriptions/**", "/transactions/**", "/storage/**", "/mirrors/**",
      "/backup-points",
      "/v3/**", "/ottla/**");
  private static final List<String> REGISTRY =
      List.of("/subjects/**", "/schemas/**", "/compatibility/**", "/config/**", "/mode/**", "/contexts");
  private final StartedInterceptor started;
  private final BrokerView view;
  private final OptionCheck options;
  private final CrossSiteFilter crossSite;

  ClientApiMvc(StartedInterceptor started, BrokerView view, CrossSiteFilter crossSite, OptionCheck options) {
    this.started = started;
    this.view = view;
    this.crossSite = crossSite;
    this.options = options;
  }

  @Override
  public void configureContentNegotiation(ContentNegotiationConfigurer configurer) {
    configurer.strategies(List.of(request -> List.of(MediaType.ALL)));
  }

  /** If a query parameter is repeated, its first value counts, as on the paths that bypass Spring MVC. */
  @Override
  public void addFormatters(FormatterRegistry registry) {
    registry.addConverter(String[].class, String.class, values -> values[0]);
  }

  @Override
  public void addInterceptors(InterceptorRegistry registry) {
    registry.addInterceptor(crossSite);
    registry.addInterceptor(new RegistryInterceptor()).addPathPatterns(REGISTRY);
    registry.addInterceptor(options).addPathPatterns(API).addPathPatterns(REGISTRY);
    registry.addInterceptor(started).addPathPatterns(API).addPathPatterns(REGISTRY);
    registry.addInterceptor(check(Accept::requireJson)).addPathPatterns(API)
        .excludePathPatterns("/", "/topics/*/partitions/*/records", "/topics/*/records",
            "/topics/*/partitions/*/records/*",
            "/topics/*/schema", "/consumers/*/records", "/consumers/*/instances/*/records", "/ottla/v1/events",
            "/ottla/v1/topics/*/search");
    registry.addInterceptor(new ClusterInterceptor(view)).addPathPatterns("/v3/**");
  }

  /** The mapping is resolved lazily, because it needs the interceptors. */
  @Bean
  static OptionCheck optionCheck(
      @Qualifier("requestMappingHandlerMapping") ObjectProvider<RequestMappingHandlerMapping> mapping) {
    return new OptionCheck(mapping::getObject);
  }

  private static HandlerInterceptor check(Consumer<HttpServletRequest> check) {
    return new HandlerInterceptor() {
      @Override
      public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
        check.accept(request);
        return true;
      }
    };
  }

  /** Puts the custom argument resolvers first, because Spring would otherwise use its own for request bodies. */
  @Bean
  static SmartInitializingSingleton strictBodies(RequestMappingHandlerAdapter adapter, NodeConfig config,
      AdminApiWiring arguments) {
    return () -> {
      JsonBodyResolver bodies = new JsonBodyResolver(new BodyReader(config.http().maxBodyBytes()));
      List<HandlerMethodArgumentResolver> resolvers =
          new ArrayList<>(List.of(arguments, new FieldsFromQuery(bodies), new ParametersFromBody(), bodies));
      resolvers.addAll(Objects.requireNonNull(adapter.getArgumentResolvers()));
      adapter.setArgumentResolvers(resolvers);
    };
  }
}
