package io.ottla.broker.boot;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.ottla.broker.http.api.BaseUrl;
import io.ottla.broker.http.api.docs.ApiDescription;
import io.ottla.broker.http.api.docs.RecordShapes;
import io.ottla.broker.http.api.docs.swagger.SwaggerUiController;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.Mechanism;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.metadata.BrokerRegistration;
import io.swagger.v3.core.jackson.mixin.ExtensionsMixin;
import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.oas.models.PathItem;
import io.swagger.v3.oas.models.security.SecurityRequirement;
import io.swagger.v3.oas.models.security.SecurityScheme;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.springdoc.core.customizers.OpenApiCustomizer;
import org.springdoc.core.customizers.ServerBaseUrlCustomizer;
import org.springdoc.core.providers.ObjectMapperProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.server.ServletServerHttpRequest;
import tools.jackson.databind.module.SimpleModule;

/** Serves the OpenAPI document at {@code /openapi} and Swagger UI at {@code /swagger-ui.html}. */
@Configuration(proxyBeanMethods = false)
@Import(SwaggerUiController.class)
class ClientApiDocumentation {
  @Bean
  ApiDescription apiDescription(BrokerView view) {
    return new ApiDescription(() -> view.image().brokers().values().stream()
        .filter(broker -> !broker.fenced()).map(BrokerRegistration::brokerId).toList());
  }

  /** Declares the authentication mechanisms in the OpenAPI document, for Swagger UI and generated clients. */
  @Bean
  OpenApiCustomizer securitySchemes(NodeConfig config) {
    return api -> {
      if (config.security().mechanisms().contains(Mechanism.BASIC)) {
        declare(api, "basic", "A user name and password, or the ID and secret of an API key.");
      }
      if (config.security().mechanisms().contains(Mechanism.BEARER)) {
        declare(api, "bearer", "An access token, or an API key in the form `ID.SECRET`.");
      }
    };
  }

  private static void declare(OpenAPI api, String scheme, String description) {
    api.schemaRequirement(scheme,
        new SecurityScheme().type(SecurityScheme.Type.HTTP).scheme(scheme).description(description))
        .addSecurityItem(new SecurityRequirement().addList(scheme));
  }

  /** Makes the OpenAPI server URL relative, so that it keeps the scheme and host that the client used. */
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

  /** Sorts the operations of a path in the order in which a user tries them: create, read, change, delete. */
  @Bean
  SmartInitializingSingleton orderedOperations() {
    return () -> ObjectMapperProvider
        .registerModules(new SimpleModule("crud-order").setMixInAnnotation(PathItem.class, CrudOrder.class));
  }

  @JsonPropertyOrder({"post", "get", "put", "patch", "delete"})
  private abstract static class CrudOrder extends ExtensionsMixin {}
}
