package io.ottla.broker.boot;

import io.ottla.broker.http.api.BaseUrl;
import io.ottla.broker.http.api.docs.ApiDescription;
import io.ottla.broker.http.api.docs.CrudOrder;
import io.ottla.broker.http.api.docs.RecordShapes;
import io.ottla.broker.http.api.docs.SecuritySchemes;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.metadata.BrokerRegistration;
import io.swagger.v3.oas.models.PathItem;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springdoc.core.customizers.ServerBaseUrlCustomizer;
import org.springdoc.core.providers.ObjectMapperProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.server.ServletServerHttpRequest;

/** The API's description at {@code /openapi} and the page to try it at {@code /swagger-ui.html}. */
@Configuration(proxyBeanMethods = false)
class ClientApiDocumentation {
  @Bean
  ApiDescription apiDescription(BrokerView view) {
    return new ApiDescription(view::clusterId, () -> view.image().brokers().values().stream()
        .filter(broker -> !broker.fenced()).map(BrokerRegistration::brokerId).toList());
  }

  @Bean
  SecuritySchemes securitySchemes(NodeConfig config) {
    return new SecuritySchemes(config.security().mechanisms());
  }

  /** The server URL is relative, so it keeps the scheme and the host under which the client fetched the description. */
  @Bean
  ServerBaseUrlCustomizer relativeServerUrl() {
    return (_, request) -> {
      String prefix = request instanceof ServletServerHttpRequest servlet ? BaseUrl.prefix(servlet.getServletRequest())
          : "";
      return prefix.isEmpty() ? "/" : prefix;
    };
  }

  /** Replaces springdoc's redirect, which drops the path prefix of a proxy. */
  @Bean
  FilterRegistrationBean<Filter> swaggerUiRedirect() {
    FilterRegistrationBean<Filter> registration = new FilterRegistrationBean<>((request, response, _) -> {
      HttpServletResponse redirect = (HttpServletResponse) response;
      redirect.setStatus(HttpServletResponse.SC_FOUND);
      redirect.setHeader("Location", BaseUrl.prefix((HttpServletRequest) request) + "/swagger-ui/index.html");
    });
    registration.addUrlPatterns("/swagger-ui.html");
    return registration;
  }

  @Bean
  RecordShapes recordShapes() {
    return new RecordShapes();
  }

  /** Puts the operations of a path in order when the description is written. */
  @Bean
  SmartInitializingSingleton orderedOperations(ObjectMapperProvider mappers) {
    return () -> mappers.jsonMapper().addMixIn(PathItem.class, CrudOrder.class);
  }
}
