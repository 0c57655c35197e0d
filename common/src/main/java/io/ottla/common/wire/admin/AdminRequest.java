package io.ottla.common.wire.admin;

/**
 * What an administrator asks of the active controller. The same record goes all the way, from the broker that was asked
 * to the decision; {@link AdminCall} says how.
 *
 * @param <R> the answer
 */
public sealed interface AdminRequest<R extends AdminResponse>
    permits AlterClusterConfigsRequest, AlterSecurityRequest, AlterTopicConfigsRequest, CreateOffsetsTopicRequest,
    CreatePartitionsRequest, CreateTopicRequest, DecommissionBrokerRequest, DeleteTopicRequest, ElectLeadersRequest,
    ReassignPartitionsRequest, UnregisterBrokerRequest, UpdateFeaturesRequest {}
