package io.ottla.broker.http.api.docs.swagger;

import io.ottla.common.error.ErrorCode;
import io.ottla.formats.json.JsonDefaults;
import io.swagger.v3.oas.annotations.Hidden;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.springdoc.webmvc.api.OpenApiWebMvcResource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.io.ClassPathResource;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Serves the document of each {@link ApiGroup}, and replaces the two files that customize Swagger UI. Springdoc's own
 * groups would scan the controllers again for each group, which takes seconds.
 */
@RestController
public final class SwaggerUiController {
  private static final ObjectMapper JSON = JsonDefaults.mapper().build();

  private final ObjectProvider<OpenApiWebMvcResource> springdoc;
  private final Map<ApiGroup, byte[]> documents = new EnumMap<>(ApiGroup.class);

  /** Swagger UI's option {@code urls}. It opens the first entry. */
  record Menu(List<MenuEntry> urls) {}

  record MenuEntry(String name, String url) {}

  SwaggerUiController(ObjectProvider<OpenApiWebMvcResource> springdoc) {
    this.springdoc = springdoc;
  }

  @Hidden
  @GetMapping(path = "/swagger-ui/swagger-initializer.js", produces = "text/javascript")
  byte[] initializer() throws IOException {
    return new ClassPathResource("io/ottla/swagger/swagger-initializer.js").getContentAsByteArray();
  }

  @Hidden
  @GetMapping(path = "/swagger-ui/index.css", produces = "text/css")
  byte[] styles() throws IOException {
    return new ClassPathResource("io/ottla/swagger/index.css").getContentAsByteArray();
  }

  @Hidden
  @GetMapping(path = "/openapi/groups", produces = MediaType.APPLICATION_JSON_VALUE)
  Menu menu() {
    return new Menu(Arrays.stream(ApiGroup.values())
        .map(group -> new MenuEntry(group.title(), "../openapi/" + group.id())).toList());
  }

  @Hidden
  @GetMapping(path = "/openapi/{id}", produces = MediaType.APPLICATION_JSON_VALUE)
  byte[] group(@PathVariable String id, HttpServletRequest request) {
    ApiGroup group = Arrays.stream(ApiGroup.values()).filter(known -> known.id().equals(id)).findFirst().orElseThrow(
        () -> ErrorCode.NOT_FOUND.exception("No group of operations has this name. GET /openapi/groups lists them."));
    return document(group, request);
  }

  /** Builds each document only once, because clients without credentials may request it. */
  private synchronized byte[] document(ApiGroup group, HttpServletRequest request) {
    byte[] document = documents.get(group);
    if (document == null) {
      JsonNode complete = JSON.readTree(springdoc.getObject().openapiJson(request, "/openapi", Locale.ENGLISH));
      document = JSON.writeValueAsBytes(GroupDocument.of(group, complete));
      documents.put(group, document);
    }
    return document;
  }
}
