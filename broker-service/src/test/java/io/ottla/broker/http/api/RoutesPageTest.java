package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.http.api.ApiDocument.Operation;
import io.ottla.formats.json.JsonDefaults;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** The manual's routes.md and openapi.json match the served document; -Dottla.golden=update rewrites them. */
class RoutesPageTest {
  private static final ObjectMapper JSON = JsonDefaults.mapper().build();
  private static final Path REFERENCE = Path.of(System.getProperty("ottla.root"), "docs/reference");
  private static final String START = "<!-- routes: written by mvn test -Dottla.golden=update -->\n";

  @BeforeEach
  void reset() {
    ApiServer.freshCluster();
  }

  @Test
  void theManualHasTheOpenApiDocument() throws Exception {
    JsonNode document = JSON.readTree(ApiServer.get("/openapi").body());
    // The order of the components depends on the order in which reflection returns the controllers' methods.
    for (JsonNode components : document.path("components")) {
      Map<String, JsonNode> sorted = new TreeMap<>();
      components.forEachEntry(sorted::put);
      ((ObjectNode) components).removeAll().setAll(sorted);
    }
    check(REFERENCE.resolve("openapi.json"), document.toPrettyString() + "\n");
  }

  @Test
  void thePageListsEveryRoute() throws Exception {
    Path page = REFERENCE.resolve("routes.md");
    String text = Files.readString(page);
    StringBuilder expected = new StringBuilder(text.substring(0, text.indexOf(START))).append(START);
    List<String> groups = JSON.readTree(ApiServer.get("/openapi/groups").body()).findValuesAsString("url");
    for (String url : groups.subList(1, groups.size())) { // the everyday operations are also in the other groups
      ApiDocument group = new ApiDocument(ApiServer.get(url.substring("..".length())).body());
      group.json().path("tags").forEach(tag -> expected.append(section(group, tag)));
    }
    check(page, expected.toString());
  }

  private static String section(ApiDocument group, JsonNode tag) {
    return "\n## " + tag.path("name").asString() + "\n\n"
        + (tag.has("description") ? tag.path("description").asString() + "\n\n" : "")
        + "| Route | Purpose | Input |\n|---|---|---|\n"
        + group.operations().stream().filter(operation -> operation.node().at("/tags/0").equals(tag.path("name")))
            .map(operation -> row(group, operation)).collect(Collectors.joining());
  }

  private static String row(ApiDocument group, Operation operation) {
    Stream<String> fields = operation.node().at("/requestBody/content").valueStream().limit(1)
        .flatMap(body -> group.resolve(body.path("schema")).path("properties").propertyStream()).map(Map.Entry::getKey);
    String input = list("Body", fields) + list("Query", parameters(operation, "query"))
        + list("Headers", parameters(operation, "header").filter(name -> !name.equals("Confirm")));
    return "| `" + operation + "` | " + operation.node().path("summary").asString() + " | " + input + "|\n";
  }

  private static Stream<String> parameters(Operation operation, String location) {
    return operation.node().path("parameters").valueStream()
        .filter(parameter -> parameter.path("in").asString().equals(location))
        .map(parameter -> parameter.path("name").asString());
  }

  private static String list(String label, Stream<String> names) {
    String joined = names.collect(Collectors.joining("`, `"));
    return joined.isEmpty() ? "" : label + ": `" + joined + "`. ";
  }

  private static void check(Path file, String expected) throws Exception {
    if ("update".equals(System.getProperty("ottla.golden"))) {
      Files.writeString(file, expected);
    }
    assertThat(Files.readString(file))
        .withFailMessage("%s is out of date. Run this test with -Dottla.golden=update.", file).isEqualTo(expected);
  }
}
