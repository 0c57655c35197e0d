package io.ottla.broker.kafka.api.admin;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Builds the requests of the admin tests. */
final class Requests {
  static final byte TOPIC = org.apache.kafka.common.config.ConfigResource.Type.TOPIC.id();
  static final byte BROKER = org.apache.kafka.common.config.ConfigResource.Type.BROKER.id();
  static final byte GROUP = org.apache.kafka.common.config.ConfigResource.Type.GROUP.id();

  private Requests() {
  }

  static MetadataRequestData metadata(String... topics) {
    return new MetadataRequestData()
        .setTopics(Stream.of(topics).map(name -> new MetadataRequestTopic().setName(name)).toList());
  }

  static DescribeTopicPartitionsRequestData describePartitions(String... topics) {
    return new DescribeTopicPartitionsRequestData().setTopics(
        Stream.of(topics).map(name -> new DescribeTopicPartitionsRequestData.TopicRequest().setName(name)).toList());
  }

  static CreateTopicsRequestData createTopics(String... names) {
    CreateTopicsRequestData request = new CreateTopicsRequestData();
    Stream.of(names).forEach(
        name -> request.topics()
            .add(new CreatableTopic().setName(name).setNumPartitions(1).setReplicationFactor((short) 1)));
    return request;
  }

  static DeleteTopicsRequestData deleteTopic(Uuid id) {
    return new DeleteTopicsRequestData()
        .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setTopicId(id)));
  }

  static CreatePartitionsRequestData createPartitions(String topic, int count, List<List<Integer>> assignments) {
    CreatePartitionsRequestData request = new CreatePartitionsRequestData();
    request.topics().add(new CreatePartitionsRequestData.CreatePartitionsTopic().setName(topic).setCount(count)
        .setAssignments(assignments.stream()
            .map(brokers -> new CreatePartitionsRequestData.CreatePartitionsAssignment().setBrokerIds(brokers))
            .toList()));
    return request;
  }

  static DescribeConfigsRequestData describeConfigs(byte type, String name, int copies) {
    return new DescribeConfigsRequestData().setIncludeSynonyms(true).setResources(Collections.nCopies(copies,
        new DescribeConfigsRequestData.DescribeConfigsResource().setResourceType(type).setResourceName(name)));
  }

  static AlterConfigsRequestData replaceConfigs(byte type, String name, Map<String, String> settings) {
    var resource = new AlterConfigsRequestData.AlterConfigsResource().setResourceType(type).setResourceName(name);
    settings.forEach(
        (key, value) -> resource.configs()
            .add(new AlterConfigsRequestData.AlterableConfig().setName(key).setValue(value)));
    AlterConfigsRequestData request = new AlterConfigsRequestData();
    request.resources().add(resource);
    return request;
  }

  static IncrementalAlterConfigsRequestData alterConfig(byte type, String name, OpType operation, String key,
      @Nullable String value) {
    var resource =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource().setResourceType(type).setResourceName(name);
    resource.configs().add(new IncrementalAlterConfigsRequestData.AlterableConfig().setName(key).setValue(value)
        .setConfigOperation(operation.id()));
    IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    return request;
  }

  /** Allows bob to read the topics with these name prefixes. */
  static CreateAclsRequestData createAcls(String... prefixes) {
    return new CreateAclsRequestData().setCreations(Stream.of(prefixes)
        .map(prefix -> new AclCreation().setResourceType(ResourceType.TOPIC.code()).setResourceName(prefix)
            .setResourcePatternType(PatternType.PREFIXED.code()).setPrincipal("User:bob").setHost("*")
            .setOperation(AclOperation.READ.code()).setPermissionType(AclPermissionType.ALLOW.code()))
        .toList());
  }

  /** Selects the ACLs that apply to the topic. */
  static DescribeAclsRequestData describeAcls(String topic) {
    return new DescribeAclsRequestData().setResourceTypeFilter(ResourceType.TOPIC.code()).setResourceNameFilter(topic)
        .setPatternTypeFilter(PatternType.MATCH.code()).setPrincipalFilter(null).setHostFilter(null)
        .setOperation(AclOperation.ANY.code()).setPermissionType(AclPermissionType.ANY.code());
  }

  /** Deletes bob's ACLs, with one filter for each resource type. */
  static DeleteAclsRequestData deleteAcls(ResourceType... types) {
    return new DeleteAclsRequestData().setFilters(Stream.of(types)
        .map(type -> new DeleteAclsFilter().setResourceTypeFilter(type.code()).setResourceNameFilter(null)
            .setPatternTypeFilter(PatternType.ANY.code()).setPrincipalFilter("User:bob").setHostFilter(null)
            .setOperation(AclOperation.ANY.code()).setPermissionType(AclPermissionType.ANY.code()))
        .toList());
  }

  static AlterClientQuotasRequestData alterQuota(String type, @Nullable String name, String key, double value) {
    return new AlterClientQuotasRequestData().setEntries(List.of(new AlterClientQuotasRequestData.EntryData()
        .setEntity(List.of(new AlterClientQuotasRequestData.EntityData().setEntityType(type).setEntityName(name)))
        .setOps(List.of(new AlterClientQuotasRequestData.OpData().setKey(key).setValue(value)))));
  }

  static AlterPartitionReassignmentsRequestData reassign(String topic, int partition,
      @Nullable List<Integer> replicas) {
    return new AlterPartitionReassignmentsRequestData()
        .setTopics(List.of(new AlterPartitionReassignmentsRequestData.ReassignableTopic().setName(topic)
            .setPartitions(List.of(new AlterPartitionReassignmentsRequestData.ReassignablePartition()
                .setPartitionIndex(partition).setReplicas(replicas)))));
  }

  static ElectLeadersRequestData elect(String topic, Integer... partitions) {
    ElectLeadersRequestData request = new ElectLeadersRequestData();
    request.topicPartitions()
        .add(new ElectLeadersRequestData.TopicPartitions().setTopic(topic).setPartitions(List.of(partitions)));
    return request;
  }

  static AlterReplicaLogDirsRequestData moveReplica(String topic, int partition, String path) {
    var dir = new AlterReplicaLogDirsRequestData.AlterReplicaLogDir().setPath(path);
    dir.topics().add(
        new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic().setName(topic).setPartitions(List.of(partition)));
    AlterReplicaLogDirsRequestData request = new AlterReplicaLogDirsRequestData();
    request.dirs().add(dir);
    return request;
  }
}
