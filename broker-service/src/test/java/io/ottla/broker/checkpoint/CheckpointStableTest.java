package io.ottla.broker.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.formats.security.NodeSecret;
import org.junit.jupiter.api.Test;

/**
 * The parts of a checkpoint that its golden samples lack: the HMAC of the credentials, and text that JSON writers
 * escape in different ways. The expected values are those of release 0.4.0 and must never change.
 */
class CheckpointStableTest {
  private static final String TEXT = "é😀/\u2028\b\u001f\u007f\"\\";

  @Test
  void securityMetadataAndTextHaveTheirReleasedFormAndChecksum() {
    MetadataImage image = MetadataDelta.apply(MetadataImage.EMPTY, 1, 1, MetadataJson.decode("""
        [{"type":"FeatureLevel","version":1,"name":"metadata.level","level":5},
         {"type":"User","version":1,"name":"ä😀","verifier":"pbkdf2-sha256$1$c2FsdA==$aGFzaA==","enabled":true},
         {"type":"ApiKey","version":1,"keyId":"k1","user":"ä😀","hash":"aGFzaA==","description":"/\\u001f",
          "createdMs":1700000000000,"expiresMs":-1},
         {"type":"ScramCredential","version":1,"user":"ä😀","mechanism":"SCRAM_SHA_256","salt":"c2FsdA==",
          "iterations":4096,"storedKey":"c3RvcmVk","serverKey":"c2VydmVy"},
         {"type":"Acl","version":1,"resourceType":"TOPIC","resourceName":"a/","patternType":"PREFIXED",
          "principal":"User:ä😀","host":"*","operation":"WRITE","permission":"ALLOW"},
         {"type":"Quota","version":1,"user":"ä😀","key":"producer_byte_rate","value":"1.0E7"}]
        """.getBytes(UTF_8)));
    var checkpoint = CheckpointJson.object().put("text", TEXT);
    checkpoint.putArray(CheckpointJson.GROUPS).add(CheckpointJson.pack(CheckpointJson.object().put("text", TEXT)));
    new CheckpointSecrets(NodeSecret.parse("a".repeat(32))).addPlain(checkpoint, image.security());
    byte[] stored = CheckpointJson.encode(checkpoint);

    assertThat(CheckpointJson.encode(requireNonNull(CheckpointJson.decode(stored)))).isEqualTo(stored);
    assertThat(new String(stored, UTF_8)).isEqualTo("""
        {"crc32c":"552c8688","text":"é\\uD83D\\uDE00/<LS>\\b\\u001F\u007f\\"\\\\",\
        "groups":[{"text":"é\\uD83D\\uDE00/<LS>\\b\\u001F\u007f\\"\\\\"}],"security":{"newAcls":[{"type":"TOPIC",\
        "name":"a/","pattern":"PREFIXED","principal":"User:ä\\uD83D\\uDE00","host":"*","operation":"WRITE",\
        "permission":"ALLOW"}],"quotas":[{"entity":{"user":"ä\\uD83D\\uDE00","clientId":null,"ip":null},\
        "key":"producer_byte_rate","value":1.0E7}]},\
        "credentials_hmac":"4nGRCRGpg5mZ97z7R1orxxcjlzavjC4aKyfKHrqL7Uc"}""".replace("<LS>", "\u2028"));
  }
}
