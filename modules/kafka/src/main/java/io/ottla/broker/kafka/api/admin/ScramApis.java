package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.ScramAdmin;
import io.ottla.broker.admin.SecurityView;
import io.ottla.broker.admin.SecurityView.UserSummary;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.ScramMechanism;
import io.ottla.common.wire.admin.AlterSecurityRequest.ScramRemoval;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsResponse;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsResponse;
import org.jspecify.annotations.Nullable;

/** DescribeUserScramCredentials and AlterUserScramCredentials. Neither covers the credentials of API keys. */
public final class ScramApis implements KafkaApi.Family {
  /** The mechanisms in the order of their codes in the protocol, which start at 1. */
  private static final List<ScramMechanism> MECHANISMS =
      List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512);
  /** The estimated heap size of one user's result. */
  private static final int RESULT_BYTES = 512;

  private final AdminCalls calls;

  public ScramApis(AdminCalls calls) {
    this.calls = calls;
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(
        KafkaApi.blocking(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, 0, 0, DescribeUserScramCredentialsRequest.class,
            this::describe),
        KafkaApi.blocking(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, 0, AlterUserScramCredentialsRequest.class,
            this::alter));
  }

  private DescribeUserScramCredentialsResponse describe(KafkaCall call, DescribeUserScramCredentialsRequest request) {
    DescribeUserScramCredentialsResponseData response = new DescribeUserScramCredentialsResponseData();
    try {
      SecurityView security = new SecurityView(calls.cluster(call));
      List<UserName> named = request.data().users();
      List<String> users = named == null || named.isEmpty()
          ? security.users().stream().filter(user -> !user.scramMechanisms().isEmpty()).map(UserSummary::name).toList()
          : named.stream().map(UserName::name).toList();
      ResponseMemory.charge(call, (long) users.size() * RESULT_BYTES);
      Map<String, Integer> occurrences = new LinkedHashMap<>();
      users.forEach(user -> occurrences.merge(user, 1, Integer::sum));
      occurrences.forEach((user, count) -> response.results().add(describe(security, user, count)));
    } catch (OttlaException e) {
      response.setErrorCode(AdminCalls.clusterError(e)).setErrorMessage(AdminCalls.message(e));
    }
    return new DescribeUserScramCredentialsResponse(response);
  }

  private static DescribeUserScramCredentialsResult describe(SecurityView security, String user, int occurrences) {
    DescribeUserScramCredentialsResult result = new DescribeUserScramCredentialsResult().setUser(user);
    if (occurrences > 1) {
      return result.setErrorCode(Errors.DUPLICATE_RESOURCE.code())
          .setErrorMessage("The request names this user " + occurrences + " times.");
    }
    security.scramIterations(user).forEach((mechanism, iterations) -> result.credentialInfos()
        .add(new CredentialInfo().setMechanism((byte) (MECHANISMS.indexOf(mechanism) + 1)).setIterations(iterations)));
    return result.credentialInfos().isEmpty()
        ? result.setErrorCode(Errors.RESOURCE_NOT_FOUND.code()).setErrorMessage("This user has no SCRAM credential.")
        : result;
  }

  private AlterUserScramCredentialsResponse alter(KafkaCall call, AlterUserScramCredentialsRequest request) {
    ResponseMemory.charge(call,
        ((long) request.data().deletions().size() + request.data().upsertions().size()) * RESULT_BYTES);
    Map<String, Alteration> users = new LinkedHashMap<>();
    request.data().deletions().forEach(one -> users.computeIfAbsent(one.name(), Alteration::new));
    request.data().upsertions().forEach(one -> users.computeIfAbsent(one.name(), Alteration::new));
    try {
      ScramAdmin admin = new ScramAdmin(calls.cluster(call));
      request.data().deletions()
          .forEach(one -> users.computeIfAbsent(one.name(), Alteration::new).delete(one.mechanism()));
      request.data().upsertions().forEach(one -> users.computeIfAbsent(one.name(), Alteration::new).upsert(one));
      admin.alter(users.values().stream().filter(Alteration::isValid).map(one -> one.change).toList())
          .forEach((user, failure) -> users.computeIfAbsent(user, Alteration::new).fail(failure));
    } catch (OttlaException e) {
      users.values().forEach(one -> one.fail(e));
    }
    return new AlterUserScramCredentialsResponse(new AlterUserScramCredentialsResponseData()
        .setResults(users.values().stream().map(one -> one.result).toList()));
  }

  /** The part of a request that concerns one user. Unlike in Kafka, it may change both mechanisms. */
  private static final class Alteration {
    private final ScramAdmin.Change change;
    private final AlterUserScramCredentialsResult result;
    private final Set<ScramMechanism> seen = EnumSet.noneOf(ScramMechanism.class);

    Alteration(String user) {
      change = new ScramAdmin.Change(user, new ArrayList<>(), new ArrayList<>());
      result = new AlterUserScramCredentialsResult().setUser(user).setErrorMessage(null);
    }

    boolean isValid() {
      return result.errorCode() == Errors.NONE.code();
    }

    void delete(byte code) {
      ScramMechanism mechanism = mechanism(code);
      if (mechanism != null) {
        change.removed().add(new ScramRemoval(change.user(), mechanism));
      }
    }

    void upsert(ScramCredentialUpsertion upsertion) {
      ScramMechanism mechanism = mechanism(upsertion.mechanism());
      if (mechanism == null) {
        return;
      }
      if (upsertion.saltedPassword().length != mechanism.keyBytes()) {
        fail(Errors.UNACCEPTABLE_CREDENTIAL, "A salted password for " + mechanism.saslName() + " must have "
            + mechanism.keyBytes() + " bytes, not " + upsertion.saltedPassword().length + ".");
        return;
      }
      change.created().add(ScramCredential.of(new ScramCredential.Id(change.user(), null, mechanism), upsertion.salt(),
          upsertion.iterations(), upsertion.saltedPassword()));
    }

    /** Returns the mechanism of the next item, or null if this user's part of the request is invalid. */
    private @Nullable ScramMechanism mechanism(byte code) {
      if (change.user().isEmpty()) {
        fail(Errors.UNACCEPTABLE_CREDENTIAL, "The user name is empty.");
      } else if (code < 1 || code > MECHANISMS.size()) {
        fail(Errors.UNSUPPORTED_SASL_MECHANISM, "The SCRAM mechanism " + code + " is unknown.");
      } else if (!seen.add(MECHANISMS.get(code - 1))) {
        fail(Errors.DUPLICATE_RESOURCE, "The request changes the same credential more than once.");
      }
      return isValid() ? MECHANISMS.get(code - 1) : null;
    }

    void fail(OttlaException failure) {
      fail(failure.code() == ErrorCode.INVALID_CONFIG
          ? Errors.UNACCEPTABLE_CREDENTIAL
          : Errors.forCode(AdminCalls.clusterError(failure)), AdminCalls.message(failure));
    }

    private void fail(Errors error, String message) {
      result.setErrorCode(error.code()).setErrorMessage(message);
    }
  }
}
