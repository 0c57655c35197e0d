package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class DecimalWarningsApiTest {
  private static List<String> register(String subject, String schema) throws Exception {
    HttpResponse<String> response =
        ApiServer.post("/subjects/" + subject + "/versions", MediaTypes.REGISTRY, RegistryApiTest.body(schema, ""));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.headers().allValues("Warning");
  }

  @Test
  void everyRegistrationOfAnIgnoredDecimalSucceedsWithAWarning() throws Exception {
    ApiServer.freshCluster();
    String schema = """
        {'type':'record','name':'R','fields':[{'name':'tax','type':'bytes','logicalType':'decimal'},
        {'name':'net','type':{'type':'bytes','logicalType':'decimal','precision':12,'scale':2},'default':'0.00'}]}""";

    List<String> first = register("amounts", schema);

    assertThat(first).singleElement().asString().contains("R.tax is treated as plain bytes");
    assertThat(register("amounts", schema)).isEqualTo(first);
    assertThat(register("blobs", "'bytes'")).isEmpty();
  }
}
