package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.record.Record;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writing records in the v3 dialect. */
@Tag("tomcat")
class ProduceRecordsApiTest {
  private static final String RECORDS = "/v3/clusters/c1/topics/orders/records";

  private FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void empty() {
    cluster = ApiServer.freshCluster();
  }

  private static HttpResponse<String> post(String path, String body) throws Exception {
    return ApiServer.post(path, "application/json", body.replace('\'', '"'));
  }

  private static String stored(byte[] bytes) {
    return new String(bytes, UTF_8);
  }

  @Test
  void duplicateNamesAreAllowedInValuesButNotInKeysOrTheEnvelope() throws Exception {
    String[] reports = post(RECORDS, """
        {'value':{'data':{'id':1,'id':2}}} {'key':{'data':{'id':1,'id':2}}} {'value':{'data':1,'data':2}}""").body()
        .split("\n");
    assertThat(reports[0]).contains("\"error_code\":200");
    assertThat(reports[1]).contains("\"error_code\":400", "occurs twice");
    assertThat(reports[2]).contains("\"error_code\":400", "occurs twice");
    assertThat(cluster.log).singleElement().extracting(record -> stored(Objects.requireNonNull(record.value())))
        .isEqualTo("{\"id\":1,\"id\":2}");
  }

  @Test
  void recordsFollowOneAnotherAndSoDoTheirReports() throws Exception {
    HttpResponse<String> answer = post(RECORDS, """
        {'partition_id':0,'key':{'type':'BINARY','data':'Zm9v'},'value':{'type':'JSON','data':{'a': 1.10}},\
        'headers':[{'name':'h1','value':'YWJj'}],'timestamp':'2026-02-05T19:14:42Z'}{'value':{'data':'}'}}
        {'value':{'type':'BINARY','data':'!'}} {'nope':1}
        {'partition_id':-1,'value':{'type':'STRING','data':'x'}}{}""");
    assertThat(answer.statusCode()).isEqualTo(200);
    String[] reports = answer.body().split("\n");
    assertThat(reports).hasSize(6);
    assertThat(reports[0]).isEqualTo("""
        {"error_code":200,"cluster_id":"c1","topic_name":"orders","partition_id":0,"offset":0,\
        "timestamp":"2026-02-05T19:14:42Z","key":{"type":"BINARY","size":3},"value":{"type":"JSON","size":10}}""");
    assertThat(reports[1]).contains("\"error_code\":200", "\"offset\":1", "\"value\":{\"type\":\"JSON\",\"size\":3}");
    assertThat(reports[2]).contains("\"error_code\":400", "data=\\\"!\\\" is not a valid base64 string.");
    assertThat(reports[3]).contains("\"error_code\":400", "Unknown field 'nope'");
    assertThat(reports[4]).contains("\"error_code\":40402");
    assertThat(reports[5]).contains("\"error_code\":200", "\"offset\":2");
    Record first = cluster.log.getFirst();
    assertThat(stored(Objects.requireNonNull(first.key()))).isEqualTo("foo");
    assertThat(stored(Objects.requireNonNull(first.value()))).isEqualTo("{\"a\":1.10}");
    assertThat(first.headers().getFirst().key()).isEqualTo("h1");
  }

  /** What is told in a report, under status 200. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {"{'records':[{'value':1}]}|400", "[{'value':1}]|400",
      "{'value':|400", "{'value':{'data':1}}}|200", "{'value':{'type':'XML','data':1}}|400",
      "{'value':{'schema_id':0,'data':1}}|400", "{'value':1}|400", "{'value':{'type':'STRING','data':1}}|400",
      "{'partition_id':'x'}|400", "{'timestamp':'soon'}|400", "{'timestamp':1700000000}|400",
      "{'headers':[{'value':'YWJj'}]}|400", "{'value':{'type':'string','data':'a'}}|200", "{'value':null}|200",
      "{'key':{'data':null}}|200"})
  void oneRecordIsReportedWhateverItIs(String body, int code) throws Exception {
    HttpResponse<String> answer = post(RECORDS, body);
    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(answer.body()).startsWith("{\"error_code\":" + code + ",");
  }

  @Test
  void anUnknownTopicIsToldForEachRecord() throws Exception {
    HttpResponse<String> answer = post("/v3/clusters/-/topics/none/records", "{}{}");
    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(answer.body().lines()).hasSize(2).allMatch(line -> line.contains("\"error_code\":40401"));
    assertThat(post(RECORDS.replace("c1", "c2"), "{}").statusCode()).isEqualTo(404);
  }

  @Test
  void manyRecordsAreWrittenTogether() throws Exception {
    String body = IntStream.range(0, 5_000).mapToObj(i -> "{'value':{'data':" + i + "}}").collect(Collectors.joining());
    HttpResponse<String> answer = post(RECORDS, body);
    assertThat(answer.body().lines()).hasSize(5_000).allMatch(line -> line.startsWith("{\"error_code\":200"));
    assertThat(cluster.log).extracting(one -> stored(Objects.requireNonNull(one.value())))
        .isEqualTo(IntStream.range(0, 5_000).mapToObj(Integer::toString).toList());
    assertThat(cluster.produced).hasSizeLessThan(2_500);
  }

  /** The client waits for each report before it sends the next record. */
  @Test
  void reportsComeWhileTheRequestIsOpen() throws Exception {
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), ApiServer.port())) {
      client.setSoTimeout(10_000);
      OutputStream out = client.getOutputStream();
      BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
      out.write(("POST " + RECORDS + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
          + "Transfer-Encoding: chunked\r\n\r\n").getBytes(UTF_8));
      assertThat(in.readLine()).as("before anything is sent").isEqualTo("HTTP/1.1 200 ");
      for (int i = 0; i < 3; i++) {
        out.write(("10\r\n{\"value\":{\"data\"\r\n5\r\n:" + i + "}}\n\r\n").getBytes(UTF_8));
        assertThat(nextReport(in)).contains("\"error_code\":200", "\"offset\":" + i);
      }
      out.write("0\r\n\r\n".getBytes(UTF_8));
      assertThat(in.readLine()).isEmpty();
      assertThat(in.readLine()).isEqualTo("0");
      assertThat(in.readLine()).isEmpty();
      out.write("GET /brokers HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
      assertThat(in.readLine()).as("the connection goes on").isEqualTo("HTTP/1.1 200 ");
    }
  }

  private static String nextReport(BufferedReader in) throws Exception {
    String line = in.readLine();
    while (!line.startsWith("{")) {
      line = in.readLine();
    }
    return line;
  }

  @Test
  void aBrokerThatStopsEndsTheStream() throws Exception {
    try (Socket client = new Socket(InetAddress.getLoopbackAddress(), ApiServer.port())) {
      client.setSoTimeout(10_000);
      BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
      client.getOutputStream().write(("POST " + RECORDS + " HTTP/1.1\r\nHost: localhost\r\n"
          + "Content-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n").getBytes(UTF_8));
      assertThat(nextReport(in)).contains("\"error_code\":200");
      cluster.stopping = true;
      assertThat(nextReport(in)).contains("\"error_code\":50302");
      assertThat(in.lines().filter(line -> line.startsWith("{"))).isEmpty();
    }
  }

  @Test
  void aBatchToldByItsIds() throws Exception {
    HttpResponse<String> answer = post(RECORDS + ":batch", """
        {'entries':[{'id':'1','value':{'type':'STRING','data':'a'}},{'id':'2','value':{'type':'BINARY','data':'!'}},\
        {'id':'3','partition_id':7}]}""");
    assertThat(answer.statusCode()).isEqualTo(207);
    assertThat(answer.body()).isEqualTo("""
        {"successes":[{"id":"1","cluster_id":"c1","topic_name":"orders","partition_id":0,"offset":0,\
        "timestamp":"2023-11-14T22:13:20Z","value":{"type":"STRING","size":1}}],"failures":[\
        {"id":"2","error_code":400,"message":"Bad Request: data=\\"!\\" is not a valid base64 string.","outcome":"refused"},\
        {"id":"3","error_code":40402,"message":"Partition 7 not found.","outcome":"refused"}]}""");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', value = {"``|422|42208", "{}|422|42208", "{'entries':[]}|422|42208",
      "{'entries':null}|422|42208", "{'entries':[{'value':{'data':1}}]}|422|42208", "{'entries':[{'id':''}]}|422|42208",
      "{'entries':[{'id':1}]}|422|42208", "{'entries':[{'id':'1'},{'id':'1'}]}|422|42208", "{'entries':{}}|400|400",
      "{'entries':[1]}|400|400", "{'records':[]}|400|400", "[]|400|400", "{|400|400"})
  void aBatchThatIsNoneIsRefusedAsAWhole(String body, int status, int code) throws Exception {
    HttpResponse<String> answer = post(RECORDS + ":batch", body);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
    assertThat(answer.body()).contains("\"error_code\":" + code + ",");
    assertThat(cluster.untouched()).isTrue();
  }

  @Test
  void moreEntriesThanAllowedAreRefused() throws Exception {
    String entries = IntStream.rangeClosed(0, ApiServer.MAX_RECORDS).mapToObj(i -> "{'id':'" + i + "'}")
        .collect(Collectors.joining(","));
    assertThat(post(RECORDS + ":batch", "{'entries':[" + entries + "]}").body()).contains("42208");
  }

  @Test
  void anEmptyBodyHasNoRecords() throws Exception {
    assertThat(post(RECORDS, "").body()).contains("42206");
    assertThat(ApiServer.post(RECORDS, "text/plain", "{}").statusCode()).isEqualTo(415);
  }
}
