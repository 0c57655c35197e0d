package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.remote.s3.S3Bucket;
import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.Release;
import io.ottla.cluster.kit.SeaweedFs;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Writes this release's samples for {@link StoredSamplesIT}. No record or credential in them expires. */
@Tag("recovery")
@EnabledIfSystemProperty(named = "ottla.samples.write", matches = "true")
class SampleWriterIT {
  private final String prefix = "samples-" + UUID.randomUUID();

  @Test
  void aReleaseWritesItsSamples(@TempDir Path home) throws IOException {
    Path target = SampleCluster.SAMPLES.resolve(Release.VERSION).toAbsolutePath();
    assertThat(target).as("stored samples are never replaced").doesNotExist();
    // Only a topic that was restored from another cluster has origins.
    try (SampleCluster origin = new SampleCluster("origin", home, prefix)) {
      origin.ottla("configs", "alter", "--config", "log.retention.ms=-1", "--config", "log.remote.storage.enable=true");
      origin.ottla("topics", "create", "orders", "--partitions", "2", "--config", "max.message.bytes=50000");
      origin.send("POST", "/topics/orders", """
          {'records':[{'partition':0,'key':'a','value':1,'timestamp':1600000000001,'headers':{'trace':'t1'}},
           {'partition':0,'key':'b','value':2,'timestamp':1600000000002},
           {'partition':1,'key':'c','value':null,'timestamp':1600000000003}]}""");
      origin.ottla("storage", "sync");
    }
    try (SampleCluster source = new SampleCluster("source", home, prefix)) {
      source.ottla("restore", SeaweedFs.url(prefix));
      addTopicsAndGroups(source);
      addRegistry(source);
      addQueues(source);
      addSecurity(source);
      source.ottla("storage", "sync");
      Ottla.run(List.of("backup", target.resolve("backup").toString()), source.environment());
      download(source.api().clusterId(), target.resolve("bucket"));
    }
  }

  private static void addTopicsAndGroups(SampleCluster source) throws IOException {
    List.of("jobs", "dead", "empty").forEach(topic -> source.ottla("topics", "create", topic, "--partitions", "1"));
    source.ottla("topics", "create", "prices", "--partitions", "1", "--config", "cleanup.policy=compact", "--config",
        "remote.backup.enable=true");
    source.send("POST", "/topics/prices", "{'records':[{'key':'tea','value':3,'timestamp':1600000000004}]}");
    source.send("PUT", "/topics/prices/schema", "{'type':'integer'}");
    source.send("PUT", source.api().cluster() + "/consumer-groups/billing/offsets", """
        {'offsets':[{'topic_name':'orders','partition_id':0,'offset':2,'commit_metadata':'note'},
         {'topic_name':'orders','partition_id':1,'offset':1,'is_start':true}]}""");
    source.send("POST", source.api().cluster() + "/consumer-groups/shared/configs:alter",
        "{'data':[{'name':'share.delivery.count.limit','value':'3'}]}");
  }

  private static void addRegistry(SampleCluster source) throws IOException {
    source.send("PUT", "/config", "{'compatibility':'NONE'}");
    source.send("POST", "/subjects/money/versions", """
        {'schema':'{\\'type\\':\\'fixed\\',\\'name\\':\\'Money\\',\\'size\\':8}'}""");
    source.send("POST", "/subjects/invoice/versions", "{'schemaType':'JSON','schema':'{}'}");
    source.send("POST", "/subjects/invoice/versions", """
        {'schema':'{\\'type\\':\\'array\\',\\'items\\':\\'Money\\'}','metadata':{'properties':{'team':'shop'}},
         'references':[{'name':'Money','subject':'money','version':1}]}""");
    source.send("DELETE", "/subjects/invoice/versions/1", "{}");
    for (String schema : List.of("message A {}", "message B {} message A {}")) {
      source.send("POST", "/subjects/event/versions", "{'schemaType':'PROTOBUF','schema':'" + schema + "'}");
    }
    source.ottla("configs", "alter", "--config", "schema.registry.first.message.max.id=5");
    source.send("PUT", "/config/money", "{'compatibility':'FULL','normalize':true}");
    source.send("PUT", "/mode/money", "{'mode':'READONLY'}");
    source.send("PUT", "/schemas/next-id", "{'nextId':10}");
    source.send("PUT", "/mode", "{'mode':'READONLY'}");
  }

  /** Of the jobs, 0 is deleted and redriven, 1 is redriven, 2 is dead, 3 is acknowledged and 4 is available. */
  private static void addQueues(SampleCluster source) throws IOException {
    source.send("POST", "/topics/jobs", "{'records':[{'value':0},{'value':1},{'value':2},{'value':3},{'value':4}]}");
    source.send("PUT", "/queues/work", """
        {'topic':'jobs','dead_letter_topic':'dead','lease_ms':600000,'max_deliveries':7,'retry_ms':[100,200],
         'max_in_flight':50}""");
    for (String action : List.of("reject", "reject", "reject", "ack")) {
      source.send("POST", "/queues/work/" + action, "{'receipts':[" + source.receive("work").path("receipt") + "]}");
    }
    Waiting.until("the dead records are settled", SampleCluster.LIMIT,
        () -> source.api().get("/queues/work/positions").at("/positions/0").asLong() == 4);
    source.ottla("topics", "delete-records", "jobs", "--partition", "0:1", "--yes");
    source.send("POST", "/queues/work/redrive", "{'max_records':2}");
    source.ottla("queues", "pause", "work");

    source.send("PUT", "/queues/later", "{'topic':'prices','ordering':'key','filter':'value > 0','retry_delay_ms':9}");
    source.send("POST", "/queues/later/release",
        "{'delay_ms':600000,'receipts':[" + source.receive("later").path("receipt") + "]}");
    source.send("PUT", "/queues/shared?share_group=true",
        "{'topic':'empty','share_group':true,'holds_retention':false}");
    source.send("PUT", "/subscriptions/hook", """
        {'topic':'empty','url':'http://%s/hook','retry_ms':[300],'timeout_ms':2000,'max_in_flight':4,'decode':false,
         'rate_limit_per_second':5,'headers':{'X-Token':'fake'}}""".formatted(SampleCluster.RECEIVER));
    source.ottla("subscriptions", "pause", "hook");
  }

  private static void addSecurity(SampleCluster source) {
    source.ottla("users", "create", "fake-alice", "--new-password-file", source.passwordFile(), "--scram");
    source.ottla("users", "create", "fake-bob", "--new-password-file", source.passwordFile());
    source.ottla("keys", "create", "fake-bob", "--description", "fake key of the test samples");
    source.ottla("users", "disable", "fake-bob");
    source.ottla("acls", "add", "--allow-principal", "User:fake-alice", "--operation", "Read", "--topic", "orders");
    source.ottla("quotas", "set", "fake-alice", "producer_byte_rate=1048576");
  }

  /** Copies all objects of the topics, and the source's newest checkpoint. */
  private void download(String sourceId, Path target) throws IOException {
    try (S3Bucket bucket = SeaweedFs.shared().open(prefix)) {
      List<String> keys = new ArrayList<>();
      bucket.entries("", false).forEach(entry -> keys.add(entry.key()));
      String newest = keys.stream().filter(key -> key.startsWith(sourceId + "/checkpoints/")).toList().getLast();
      keys.removeIf(key -> key.contains("/checkpoints/") && !key.equals(newest));
      for (String key : keys) {
        Files.createDirectories(target.resolve(key).getParent());
        Files.write(target.resolve(key), bucket.read(key, 1 << 20));
      }
    }
  }
}
