package io.ottla.broker.http.api.admin.partitions;

import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Link;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.ottla.common.metadata.PartitionState;

/** The v3 resource for a replica. It appears in the replica lists of both its partition and its broker. */
@ApiDoc(example = """
    {'kind':'KafkaReplica','metadata':{'self':'/topics/orders/partitions/0/replicas/101',
    'resource_name':'/topic=orders/partition=0/replica=101'},'cluster_id':'c1','topic_name':'orders',
    'partition_id':0,'broker_id':101,'is_leader':true,'is_in_sync':true,'broker':{'related':'/brokers/101'}}""")
public record ReplicaResource(String kind, Metadata metadata, String clusterId, String topicName, int partitionId,
    int brokerId, boolean isLeader, boolean isInSync, Link broker) {

  public static ReplicaResource of(Resources at, String topic, int partition, PartitionState state, int broker) {
    Metadata metadata = at.metadata(Resources.partitionPath(topic, partition) + "/replicas/" + broker,
        Resources.partitionName(topic, partition) + "/replica=" + broker);
    return new ReplicaResource("KafkaReplica", metadata, at.clusterId(), topic, partition, broker,
        broker == state.leader(), state.isr().contains(broker), at.link("/brokers/" + broker));
  }
}
