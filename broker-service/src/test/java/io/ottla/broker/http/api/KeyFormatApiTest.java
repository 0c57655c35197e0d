package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.record.Record;
import java.net.http.HttpResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The topic setting {@code key.format}, and records that are produced as a read has returned them. */
class KeyFormatApiTest {
  private static final String READ = "/topics/orders/partitions/0/records?offset=0";
  private static final String JSON = "application/json";
  private static final String PROXY_JSON = "application/vnd.kafka.json.v2+json";

  private final FakeCluster cluster = ApiServer.freshCluster();

  private void setFormat(@Nullable String format) {
    cluster.change(List.of(new MetadataRecord.ConfigRecord(ConfigResource.topic("orders"), "key.format", format)));
  }

  private void store(String key) {
    cluster.log.add(new Record(cluster.log.size(), FakeCluster.ARRIVAL, key.getBytes(ISO_8859_1), null, List.of()));
  }

  private ProducerRecord produce(String path, String type, String body) throws Exception {
    HttpResponse<String> response = ApiServer.post(path, type, body.replace('\'', '"'));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return cluster.produced.getLast().records().getFirst();
  }

  private static @Nullable String text(byte @Nullable [] bytes) {
    return bytes == null ? null : new String(bytes, ISO_8859_1).replace('"', '\'');
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      text | /topics/orders              | application/json | {'records':[{'key':'a\\u0062'}]}      | ab
      text | /topics/orders/partitions/0 | application/json | {'records':[{'key':'a'}]}             | a
      text | /topics/orders              | application/json | {'records':[{'key':{'b':1.0,'a':2}}]} | {'a':2,'b':1}
      text | /topics/orders?text_keys=false | application/json | {'records':[{'key':'a'}]}          | 'a'
      text | /topics/orders | application/vnd.kafka.json.v2+json | {'records':[{'key':'a'}]}        | 'a'
      text | /topics/orders/records?key_field=k                 | application/json | {'k':'a'}      | a
      text | /topics/orders/records?key_field=k&text_keys=false | application/json | {'k':'a'}      | 'a'
      text | /v3/clusters/-/topics/orders/records | application/json | {'key':{'data':'a'}}         | 'a'
      json | /topics/orders                     | application/json | {'records':[{'key':'a'}]}      | 'a'
           | /topics/orders                     | application/json | {'records':[{'key':'a'}]}      | 'a'
           | /topics/orders/records?key_field=k | application/json | {'k':'a'}                      | 'a'
           | /topics/orders?text_keys=true      | application/json | {'records':[{'key':'a'}]}      | a
      """)
  void onlyOttlasOwnMediaTypesFollowTheSetting(@Nullable String format, String path, String type, String body,
      String stored) throws Exception {
    cluster.change(List.of(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_5)));
    setFormat(format);
    assertThat(text(produce(path, type, body).key())).isEqualTo(stored);
    assertThat(ApiServer.get("/topics/orders", "*/*").headers().firstValue("Key-Format"))
        .hasValue(format == null ? "json" : format);
  }

  @Test
  void aTextKeyIsReadAsAStringUnlessTheRequestNamesAProxysMediaType() throws Exception {
    setFormat("text");
    List.of("order-1", "9007199254740993", "\"a\"", "\377").forEach(this::store);
    for (String format : List.of("auto", "json")) {
      assertThat(ApiServer.get(READ + "&format=" + format, "*/*").body().replace('"', '\'')).containsSubsequence(
          "'key':'order-1','value'", "'key':'9007199254740993','value'", "'key':'\\'a\\'','value'",
          "'key':'/w==','key_encoding':'base64','value'");
    }
    assertThat(ApiServer.get(READ, PROXY_JSON + ", application/vnd.ottla.auto.v2+json").statusCode()).isEqualTo(200);
    HttpResponse<String> proxy = ApiServer.get(READ, PROXY_JSON);
    assertThat(proxy.statusCode()).isEqualTo(422);
    assertThat(proxy.body()).contains("key deserialization error for format json", "format=auto");
    assertThat(ApiServer.get(READ, "application/vnd.kafka.binary.v2+json").body()).doesNotContain("_encoding");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      'key':'a','key_encoding':'text','value':'1','value_encoding':'text'                   | a              | 1
      'key_encoding':'base64','key':'YT8\\/','value_encoding':'text','value':'\\u0061'      | a??            | a
      'key':null,'key_encoding':'base64','value':null,'value_encoding':'base64'             |                |
      'topic':'old','key':{'b': 1.10,'a':2},'value':{'a': [1, 2]},'offset':3,'timestamp':5  | {'b': 1.10,'a':2} | {'a': [1, 2]}
      'key': {'b': 1.10, 'a': 2}, 'value': {'a': [1, 2]}, 'offset': 3                       | {'b':1.10,'a':2} | {'a':[1,2]}
      'key':'\\u0061','value':1,'offset':3,'receipt':'r','delivery_count':1,'timestamp':-1  | 'a'            | 1
      'value':{'a': 1}                                                                      |                | {'a':1}
      """)
  void aReadRecordKeepsItsBytes(String fields, @Nullable String key, @Nullable String value) throws Exception {
    ProducerRecord produced = produce("/topics/orders", JSON, "{'records':[{" + fields + "}]}");
    assertThat(text(produced.key())).isEqualTo(key);
    assertThat(text(produced.value())).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      application/json                     | 'value':1,'topic':'other'                | Unknown field 'topic'
      application/json                     | 'value':1,'id':7                         | Unknown field 'id'
      application/json                     | 'topic':'orders','offset':1              | Neither 'key' nor 'value'
      application/json                     | 'value':1,'value_encoding':'text'        | to be a string
      application/json                     | 'key':'a','key_encoding':'hex'           | must be text or base64
      application/json                     | 'key':'*','key_encoding':'base64'        | not a base64 string
      application/vnd.kafka.json.v2+json   | 'key':'a','key_encoding':'text'          | Unknown field 'key_encoding'
      application/vnd.kafka.json.v2+json   | 'key':'a','offset':1                     | Unknown field 'offset'
      application/vnd.kafka.binary.v2+json | 'key':'abcd','key_encoding':'text'       | Unknown field 'key_encoding'
      """)
  void aFieldThatWouldBeMisreadIsRejected(String type, String fields, String message) throws Exception {
    HttpResponse<String> response =
        ApiServer.post("/topics/orders", type, ("{'records':[{" + fields + "}]}").replace('\'', '"'));
    assertThat(response.statusCode()).isIn(400, 422);
    assertThat(response.body()).contains(message);
    assertThat(cluster.produced).isEmpty();
  }
}
