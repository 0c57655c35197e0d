package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.QuotaAdmin;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Quota;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.wire.admin.AlterSecurityRequest.QuotaChange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterClientQuotasResponse;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasResponse;

/** Serves DescribeClientQuotas and AlterClientQuotas. Ottla's quotas apply to users; a null name is the default. */
public final class QuotaApis implements KafkaApi.Family {
  /** The estimated heap size of one entity with its quotas, including the serialized form. */
  private static final int ENTRY_BYTES = 700;

  private final AdminCalls calls;

  public QuotaApis(AdminCalls calls) {
    this.calls = calls;
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(
        calls.api(ApiKeys.DESCRIBE_CLIENT_QUOTAS, 0, 1, DescribeClientQuotasRequest.class, QuotaApis::describe),
        calls.bulkApi(ApiKeys.ALTER_CLIENT_QUOTAS, 0, 1, AlterClientQuotasRequest.class,
            _ -> AdminCalls.NO_TIMEOUT, this::alter));
  }

  private static DescribeClientQuotasResponse describe(KafkaCall call, AuthorizedAdmin cluster,
      DescribeClientQuotasRequest request) {
    Map<QuotaEntity, ? extends Map<String, Double>> quotas = new QuotaAdmin(cluster).list();
    Predicate<String> filter = filter(request.data());
    ResponseMemory.chargeUpToAll(call, (long) quotas.size() * ENTRY_BYTES);
    List<EntryData> entries = new ArrayList<>();
    quotas.forEach((entity, values) -> {
      String user = entity.user();
      if (user != null && filter.test(user)) {
        entries.add(new EntryData()
            .setEntity(List.of(new EntityData().setEntityType(ClientQuotaEntity.USER)
                .setEntityName(user.equals(QuotaEntity.DEFAULT) ? null : user)))
            .setValues(values.entrySet().stream()
                .map(value -> new ValueData().setKey(value.getKey()).setValue(value.getValue())).toList()));
      }
    });
    return new DescribeClientQuotasResponse(
        new DescribeClientQuotasResponseData().setErrorMessage(null).setEntries(entries));
  }

  /** Returns which users' quotas the request selects. A filter on client ids or addresses selects none. */
  private static Predicate<String> filter(DescribeClientQuotasRequestData request) {
    Set<String> types = new HashSet<>();
    for (ComponentData component : request.components()) {
      if (!ClientQuotaEntity.isValidEntityType(component.entityType()) || !types.add(component.entityType())) {
        throw ErrorCode.INVALID_REQUEST
            .exception("The entity type '" + component.entityType() + "' is unknown or occurs twice in the filter.");
      }
    }
    if (!types.equals(Set.of(ClientQuotaEntity.USER))) {
      return _ -> types.isEmpty() && !request.strict();
    }
    ComponentData user = request.components().getFirst();
    return switch (user.matchType()) {
      case DescribeClientQuotasRequest.MATCH_TYPE_EXACT -> name -> name.equals(user.match());
      case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT -> QuotaEntity.DEFAULT::equals;
      case DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED -> _ -> true;
      default -> throw ErrorCode.INVALID_REQUEST.exception("The match type " + user.matchType() + " is unknown.");
    };
  }

  private AlterClientQuotasResponse alter(KafkaCall call, AuthorizedAdmin cluster, AlterClientQuotasRequest request) {
    cluster.requireOnCluster(AclOperation.ALTER_CONFIGS);
    QuotaAdmin quotas = new QuotaAdmin(cluster);
    return new AlterClientQuotasResponse(new AlterClientQuotasResponseData()
        .setEntries(calls.eachOfBulk(call, request.data().entries(), entry -> entry.entity(), entry -> {
          quotas.alter(changes(entry), request.data().validateOnly());
          return result(entry).setErrorMessage(null);
        }, (entry, failure) -> result(entry).setErrorCode(AdminCalls.clusterError(failure))
            .setErrorMessage(AdminCalls.message(failure)))));
  }

  /** Omits the removal of a quota that Ottla lacks. As in Kafka, removing a quota that is not set succeeds. */
  private static List<QuotaChange> changes(AlterClientQuotasRequestData.EntryData entry) {
    if (entry.entity().isEmpty()
        || !entry.entity().stream().allMatch(part -> ClientQuotaEntity.isValidEntityType(part.entityType()))) {
      throw ErrorCode.INVALID_REQUEST.exception(Quota.ONLY_USERS);
    }
    if (entry.entity().size() != 1 || !entry.entity().getFirst().entityType().equals(ClientQuotaEntity.USER)) {
      if (entry.ops().stream().allMatch(op -> op.remove())) {
        return List.of();
      }
      throw ErrorCode.INVALID_REQUEST.exception(Quota.ONLY_USERS);
    }
    if (entry.ops().stream().map(op -> op.key()).distinct().count() < entry.ops().size()) {
      throw ErrorCode.INVALID_REQUEST.exception("The request changes a quota of this user more than once.");
    }
    QuotaEntity user = new QuotaEntity(
        Objects.requireNonNullElse(entry.entity().getFirst().entityName(), QuotaEntity.DEFAULT), null, null);
    return entry.ops().stream().filter(op -> !op.remove() || Quota.problem(user, op.key(), null).isEmpty())
        .map(op -> new QuotaChange(user, op.key(), op.remove() ? null : op.value())).toList();
  }

  private static AlterClientQuotasResponseData.EntryData result(AlterClientQuotasRequestData.EntryData entry) {
    return new AlterClientQuotasResponseData.EntryData()
        .setEntity(entry.entity().stream().map(part -> new AlterClientQuotasResponseData.EntityData()
            .setEntityType(part.entityType()).setEntityName(part.entityName())).toList());
  }
}
