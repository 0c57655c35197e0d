package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.http.api.ApiDocument.Operation;
import io.ottla.formats.json.JsonDefaults;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The documents in Swagger UI's menu. {@code SwaggerExamplesIT} sends their examples to a real cluster. */
class ApiGroupsTest {
  private static List<ApiDocument> groups() throws Exception {
    List<ApiDocument> groups = new ArrayList<>();
    for (String url : JsonDefaults.mapper().build().readTree(ApiServer.get("/openapi/groups").body())
        .findValuesAsString("url")) {
      groups.add(new ApiDocument(ApiServer.get(url.substring("..".length())).body()));
    }
    return groups;
  }

  @Test
  void theFirstGroupHasFewOperationsWithFewParameters() throws Exception {
    assertThat(groups().getFirst().operations()).hasSizeBetween(20, 30)
        .allSatisfy(operation -> assertThat(operation.node().path("parameters")).hasSizeLessThanOrEqualTo(5));
  }

  @Test
  void everyOperationIsInExactlyOneOfTheOtherGroups() throws Exception {
    assertThat(groups().stream().skip(1).flatMap(group -> group.operations().stream()).map(Operation::id))
        .containsExactlyInAnyOrderElementsOf(ApiServer.document().operations().stream().map(Operation::id).toList());
  }

  @Test
  void everyGroupHasTheComponentsToWhichItRefers() throws Exception {
    for (ApiDocument group : groups()) {
      assertThat(group.json().findParents("$ref")).isNotEmpty()
          .allMatch(reference -> group.resolve(reference).isObject());
    }
  }

  @Test
  void anUnknownGroupIsNotFound() throws Exception {
    assertThat(ApiServer.get("/openapi/nothing").statusCode()).isEqualTo(404);
  }
}
