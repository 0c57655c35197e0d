package io.ottla.broker.http.console;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.SessionCookies;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.security.SignOutLimit;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.admin.EndSessionsRequest;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Tells the console who its user is and what the user may do, and starts and ends sessions. */
@RestController
@RequestMapping(path = "/ottla/v1", produces = MediaTypes.JSON)
@Tag(name = "Console")
public final class SessionController {
  private final Access access;
  private final AdminFacade admin;
  private final SessionCookies cookies;
  private final BrokerView view;
  private final NodeConfig config;
  private final SignOutLimit signOuts = new SignOutLimit(MonotonicClock.system());

  /** @param login the authentication mechanisms */
  @Schema(name = "Caller")
  record Me(String principal, List<String> login, String clusterId, boolean acls, Map<String, Boolean> may) {}

  SessionController(Access access, AdminFacade admin, SessionCookies cookies, BrokerView view, NodeConfig config) {
    this.access = access;
    this.admin = admin;
    this.cookies = cookies;
    this.view = view;
    this.config = config;
  }

  @Operation(operationId = "consoleCaller", summary = "Get the caller's principal and permissions")
  @Parameter(name = "topic", description = "Adds the permissions on this topic.")
  @Parameter(name = "group", description = "Adds the permissions on this consumer group or queue.")
  @Parameter(name = "transaction", description = "Adds the permission to abort this transactional ID's transaction.")
  @GetMapping("/me")
  Me me(RequestContext context, @RequestParam(required = false) @Nullable String topic,
      @RequestParam(required = false) @Nullable String group,
      @RequestParam(required = false) @Nullable String transaction) {
    Map<String, Boolean> may = new LinkedHashMap<>();
    Predicate<AclOperation> onCluster =
        operation -> access.allows(context, operation, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
    may.put("create_topic",
        onCluster.test(AclOperation.CREATE) || access.allowsOnAny(context, AclOperation.CREATE, ResourceType.TOPIC));
    may.put("alter_cluster", onCluster.test(AclOperation.ALTER));
    may.put("describe_cluster", onCluster.test(AclOperation.DESCRIBE));
    may.put("create_queue", access.allowsOnAny(context, AclOperation.READ, ResourceType.GROUP)
        && access.allowsOnAny(context, AclOperation.READ, ResourceType.TOPIC));
    if (topic != null) {
      for (AclOperation operation : List.of(AclOperation.READ, AclOperation.WRITE, AclOperation.DELETE,
          AclOperation.ALTER, AclOperation.ALTER_CONFIGS, AclOperation.DESCRIBE_CONFIGS)) {
        may.put(operation.name().toLowerCase(Locale.ROOT),
            access.allows(context, operation, ResourceType.TOPIC, topic));
      }
    }
    if (group != null) {
      may.put("read_group", access.allows(context, AclOperation.READ, ResourceType.GROUP, group));
      may.put("delete_group", access.allows(context, AclOperation.DELETE, ResourceType.GROUP, group));
    }
    if (transaction != null) {
      may.put("abort", onCluster.test(AclOperation.ALTER)
          || access.allows(context, AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, transaction));
    }
    return new Me(context.caller().principal(),
        config.security().mechanisms().stream().sorted().map(one -> one.name().toLowerCase(Locale.ROOT)).toList(),
        view.clusterId(), access.enforcesAcls(), may);
  }

  @Operation(operationId = "consoleSignIn",
      summary = "Start a session with the credentials in the Authorization header")
  @ApiResponse(responseCode = "204", description = "The cookies have the session.")
  @ApiDoc(headers = ResponseHeader.SET_COOKIE, errors = ErrorResponse.NO_CONSOLE)
  @PostMapping("/login")
  ResponseEntity<Void> signIn(HttpServletRequest request, HttpServletResponse response) {
    ConsolePages.requireEnabled(config.console());
    cookies.signIn(request, response);
    return ResponseEntity.noContent().build();
  }

  @Operation(operationId = "consoleSignOut", summary = "End the session")
  @ApiResponse(responseCode = "204", description = "The session has ended.")
  @ApiDoc(headers = ResponseHeader.SET_COOKIE, errors = ErrorResponse.NO_CONSOLE)
  @DeleteMapping("/login")
  ResponseEntity<Void> signOut(RequestContext context, HttpServletRequest request, HttpServletResponse response) {
    ConsolePages.requireEnabled(config.console());
    cookies.signOut(request, response).ifPresent(end -> endCopies(admin.forClient(context), end));
    return ResponseEntity.noContent().build();
  }

  private void endCopies(AuthorizedAdmin cluster, EndSessionsRequest end) {
    try {
      signOuts.admit(end.user());
      cluster.administer(end);
    } catch (OttlaException e) {
      throw e.code().exception("The session cookie is removed, but copies of it may stay valid. To end them, sign in "
          + "and sign out again. " + e.getMessage());
    }
  }
}
