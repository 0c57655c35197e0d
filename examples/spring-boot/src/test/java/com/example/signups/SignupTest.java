package com.example.signups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.test.OttlaExtension;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.resttestclient.autoconfigure.AutoConfigureRestTestClient;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.web.servlet.client.RestTestClient;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@AutoConfigureRestTestClient
@ExtendWith(OutputCaptureExtension.class)
class SignupTest {
  @RegisterExtension
  static final OttlaExtension OTTLA = OttlaExtension.singleNode();

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @Autowired
  private RestTestClient http;

  @DynamicPropertySource
  static void ottlaProperties(DynamicPropertyRegistry registry) {
    registry.add("spring.kafka.bootstrap-servers", OTTLA::bootstrapServers);
  }

  @Test
  void aSignupReachesTheListener(CapturedOutput log) {
    assertThat(post("/signups", new Signup("first@example.com"))).isEqualTo(HttpStatus.ACCEPTED);

    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(log).contains("Welcome, first@example.com"));
  }

  @Test
  void theListenerContinuesAfterAMalformedRecord(CapturedOutput log) {
    String partition = OTTLA.httpUrl() + "/topics/signups/partitions/0/records";

    assertThat(post(partition, "not JSON")).isEqualTo(HttpStatus.OK);
    assertThat(post(partition, new Signup("second@example.com"))).isEqualTo(HttpStatus.OK);

    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(log).contains("Welcome, second@example.com"));
  }

  private HttpStatusCode post(String url, Object body) {
    return http.post().uri(url).body(body).exchange().returnResult().getStatus();
  }
}
