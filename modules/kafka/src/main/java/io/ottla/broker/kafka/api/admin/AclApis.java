package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.SecurityAdmin;
import io.ottla.broker.admin.SecurityView;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.Acl;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateAclsResponse;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;

/** Serves DescribeAcls, CreateAcls and DeleteAcls. As in Kafka, they fail with SECURITY_DISABLED if ACLs are off. */
public final class AclApis implements KafkaApi.Family {
  /** The estimated heap size of one ACL in a response, including its serialized form. */
  private static final int ACL_BYTES = 700;
  /** Each filter is compared with every ACL, so this limit bounds the CPU time of a request. */
  private static final int MAX_FILTERS = 10_000;

  private final AdminCalls calls;

  public AclApis(AdminCalls calls) {
    this.calls = calls;
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(api(ApiKeys.DESCRIBE_ACLS, DescribeAclsRequest.class, AclApis::describe),
        api(ApiKeys.CREATE_ACLS, CreateAclsRequest.class, this::create),
        api(ApiKeys.DELETE_ACLS, DeleteAclsRequest.class, this::delete));
  }

  private <R extends AbstractRequest> KafkaApi api(ApiKeys key, Class<R> type, AdminCalls.Handler<R> handler) {
    return calls.api(key, 1, 3, type,
        (call, cluster, request) -> cluster.enforcesAcls()
            ? handler.handle(call, cluster, request)
            : request.getErrorResponse(Errors.SECURITY_DISABLED
                .exception("ACLs are disabled on this broker. To enable them, set authorizer=acl.")));
  }

  private static DescribeAclsResponse describe(KafkaCall call, AuthorizedAdmin cluster, DescribeAclsRequest request) {
    List<Acl> all = KafkaAcls.fromKafka(request.filter()).map(new SecurityView(cluster)::acls).orElse(List.of());
    List<Acl> acls = all.stream().filter(KafkaAcls::isRepresentable).toList();
    ResponseMemory.chargeUpToAll(call, (long) acls.size() * ACL_BYTES);
    return new DescribeAclsResponse(new DescribeAclsResponseData()
        .setErrorMessage(acls.size() < all.size() ? Acl.SUBJECTS_OMITTED : null)
        .setResources(DescribeAclsResponse.aclsResources(acls.stream().map(KafkaAcls::toKafka).toList())),
        call.version());
  }

  /** Creates all ACLs in one change. If one of them is invalid, creates them separately to report which ones are. */
  private CreateAclsResponse create(KafkaCall call, AuthorizedAdmin cluster, CreateAclsRequest request) {
    SecurityAdmin security = new SecurityAdmin(cluster);
    List<AclCreation> creations = request.aclCreations();
    List<AclCreationResult> results;
    try {
      AclCreationResult created = calls.one(cluster.caller(), () -> create(security, creations));
      results = Collections.nCopies(creations.size(), created);
    } catch (OttlaException e) {
      if (!isInvalid(e)) {
        throw e;
      }
      results = calls.each(call, IntStream.range(0, creations.size()).boxed().toList(), index -> index,
          index -> create(security, List.of(creations.get(index))),
          (_, failure) -> new AclCreationResult().setErrorMessage(AdminCalls.message(failure))
              .setErrorCode(isInvalid(failure) ? Errors.INVALID_REQUEST.code() : AdminCalls.clusterError(failure)));
    }
    return new CreateAclsResponse(new CreateAclsResponseData().setResults(results));
  }

  private static AclCreationResult create(SecurityAdmin security, List<AclCreation> creations) {
    security.importAcls(creations.stream().map(KafkaAcls::fromKafka).distinct().toList());
    return new AclCreationResult().setErrorMessage(null);
  }

  private static boolean isInvalid(OttlaException failure) {
    return failure.code() == ErrorCode.INVALID_CONFIG || failure.code() == ErrorCode.INVALID_REQUEST;
  }

  /** Deletes the matches of all filters in one change. An ACL is reported for each filter that matches it. */
  private DeleteAclsResponse delete(KafkaCall call, AuthorizedAdmin cluster, DeleteAclsRequest request) {
    SecurityAdmin security = new SecurityAdmin(cluster);
    if (request.data().filters().size() > MAX_FILTERS) {
      throw ErrorCode.INVALID_REQUEST.exception("A request may contain at most " + MAX_FILTERS + " filters.");
    }
    cluster.requireLatest();
    Set<Acl> deleted = new TreeSet<>();
    List<DeleteAclsFilterResult> results = new ArrayList<>();
    for (AclBindingFilter filter : request.filters()) {
      List<Acl> matches = KafkaAcls.fromKafka(filter).map(security::findAcls).orElse(List.of()).stream()
          .filter(KafkaAcls::isRepresentable).toList();
      call.memory().add((1L + matches.size()) * ACL_BYTES);
      deleted.addAll(matches);
      results.add(new DeleteAclsFilterResult().setErrorMessage(null).setMatchingAcls(
          matches.stream().map(acl -> DeleteAclsResponse.matchingAcl(KafkaAcls.toKafka(acl), ApiError.NONE)).toList()));
    }
    return calls.one(cluster.caller(), () -> {
      security.deleteAcls(List.copyOf(deleted));
      return new DeleteAclsResponse(new DeleteAclsResponseData().setFilterResults(results), call.version());
    });
  }
}
