package io.ottla.broker.admin;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest.ScramRemoval;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserAction;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Changes SCRAM credentials without knowing their passwords. As in Kafka, each credential is independent of the user's
 * other credentials, and storing a credential creates its user. The constructor requires ALTER on the cluster.
 */
public final class ScramAdmin {
  /** The limit for one request, because the users may have to be sent to the controller one at a time. */
  public static final int MAX_USERS = 1_000;

  private final AuthorizedAdmin cluster;

  /** The changes for one user, which succeed or fail together. */
  public record Change(String user, List<ScramCredential> created, List<ScramRemoval> removed) {}

  public ScramAdmin(AuthorizedAdmin cluster) {
    cluster.requireOnCluster(AclOperation.ALTER);
    this.cluster = cluster;
  }

  /** Applies the changes, and returns the failure of each user whose change was not confirmed. */
  public Map<String, OttlaException> alter(List<Change> changes) {
    if (changes.size() > MAX_USERS) {
      throw ErrorCode.INVALID_REQUEST.exception("The request changes the SCRAM credentials of " + changes.size()
          + " users, and the limit is " + MAX_USERS + ". Send several requests.");
    }
    Map<String, OttlaException> failures = new HashMap<>();
    List<Change> valid = new ArrayList<>();
    for (Change change : changes) {
      problem(change).ifPresentOrElse(problem -> failures.put(change.user(), problem), () -> valid.add(change));
    }
    if (!valid.isEmpty()) {
      apply(valid, failures);
    }
    return failures;
  }

  private Optional<OttlaException> problem(Change change) {
    SecurityImage security = cluster.image().security();
    return change.removed().stream().map(ScramRemoval::id).filter(id -> !security.scram().credentials().containsKey(id))
        .findFirst().map(id -> ErrorCode.NOT_FOUND.exception("The credential " + id + " cannot be found."))
        .or(() -> change.created().stream().flatMap(credential -> credential.problem().stream()).findFirst()
            .map(ErrorCode.INVALID_CONFIG::exception));
  }

  /** Sends the changes in one request. If the controller rejects that request, sends each change separately. */
  private void apply(List<Change> changes, Map<String, OttlaException> failures) {
    try {
      cluster.administer(request(changes));
    } catch (OttlaException e) {
      if (changes.size() > 1 && e.code().outcome() == Outcome.REFUSED && !e.code().retriable()) {
        changes.forEach(change -> apply(List.of(change), failures));
      } else {
        changes.forEach(change -> failures.put(change.user(), e));
      }
    }
  }

  private AlterSecurityRequest request(List<Change> changes) {
    SecurityImage security = cluster.image().security();
    List<UserChange> newUsers = changes.stream()
        .filter(change -> !change.created().isEmpty() && security.user(change.user()).isEmpty())
        .map(change -> new UserChange(change.user(), UserAction.CREATE, User.NO_PASSWORD, true)).toList();
    return AlterSecurityRequest.ofUsers(newUsers).withScram(
        changes.stream().flatMap(change -> change.created().stream()).toList(),
        changes.stream().flatMap(change -> change.removed().stream()).toList());
  }
}
