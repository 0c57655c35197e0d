package io.ottla.broker.http.api.admin.security;

import io.ottla.broker.admin.SecurityAdmin;
import io.ottla.broker.admin.SecurityView;
import io.ottla.broker.admin.SecurityView.UserSummary;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.http.api.v3.Collection;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.ScramMechanism;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.validation.Valid;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PatchMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Manages the users that authenticate with a password. */
@Tag(name = "Security")
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/users", produces = MediaTypes.JSON)
public final class UsersController {

  @Operation(operationId = "listUsers", summary = "List the users that authenticate with a password")
  @ApiResponse(responseCode = "200", description = "Sorted by name.")
  @GetMapping
  Collection<UserResource> list(SecurityView security, Resources at) {
    return at.list("KafkaUserList", "/users", security.users(), user -> resource(at, user));
  }

  @Operation(operationId = "createUser", summary = "Create a user", description = "ACLs define the user's permissions.")
  @ApiResponse(responseCode = "201", description = "Every broker accepts the user.")
  @ApiDoc(headers = ResponseHeader.LOCATION, example = "{'user_name':'alice','password':'a phrase of some words'}")
  @PostMapping
  ResponseEntity<UserResource> create(SecurityAdmin security, Resources at,
      @Valid @RequestBody SecurityRequests.CreateUser body) {
    UserResource user = resource(at, security.createUser(body.userName(), body.password(),
        Objects.requireNonNullElse(mechanisms(body.scramMechanisms()), Set.of())));
    return ResponseEntity.created(URI.create(user.metadata().self())).body(user);
  }

  @Operation(operationId = "describeUser", summary = "Describe a user")
  @ApiResponse(responseCode = "200", description = "The user, without the password.")
  @GetMapping("/{user}")
  UserResource describe(SecurityView security, Resources at, @PathVariable String user) {
    return resource(at, security.user(user));
  }

  @Operation(operationId = "changeUser", summary = "Enable or disable a user")
  @ApiResponse(responseCode = "200", description = "The change applies on every broker, also to the user's API keys.")
  @ApiDoc(example = "{'is_enabled':true}")
  @PatchMapping("/{user}")
  UserResource enable(SecurityAdmin security, Resources at, @PathVariable String user,
      @Valid @RequestBody SecurityRequests.ChangeUser body) {
    return resource(at, security.setEnabled(user, body.isEnabled()));
  }

  @Operation(operationId = "deleteUser", summary = "Delete a user",
      description = "Also deletes the user's API keys and SCRAM credentials. ACLs that name the user remain.")
  @ApiResponse(responseCode = "204", description = "The user can no longer authenticate.")
  @DeleteMapping("/{user}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void delete(SecurityAdmin security, @PathVariable String user) {
    security.deleteUser(user);
  }

  @Operation(operationId = "setPassword", summary = "Change the password of a user")
  @ApiResponse(responseCode = "204", description = "The old password is no longer accepted, also with SCRAM.")
  @ApiDoc(example = "{'password':'another phrase of words'}")
  @PutMapping("/{user}/password")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void setPassword(SecurityAdmin.PasswordChange change, @Valid @RequestBody SecurityRequests.SetPassword body) {
    change.set(body.password(), mechanisms(body.scramMechanisms()));
  }

  private static @Nullable Set<ScramMechanism> mechanisms(@Nullable List<String> names) {
    return names == null
        ? null
        : names.stream().map(name -> ScramMechanism.ofSaslName(name).orElseThrow(() -> ErrorCode.MALFORMED_BODY
            .exception("'scram_mechanisms' may contain only SCRAM-SHA-256 and SCRAM-SHA-512.")))
            .collect(Collectors.toSet());
  }

  @ApiDoc(example = """
      {'kind':'KafkaUser','metadata':{'self':'/users/alice','resource_name':'/user=alice'},'cluster_id':'c1',
      'user_name':'alice','is_enabled':true,'has_password':true,'scram_mechanisms':['SCRAM-SHA-512']}""")
  record UserResource(String kind, Metadata metadata, String clusterId, String userName, boolean isEnabled,
      @Schema(description = "False if the user was created with only a SCRAM credential.") boolean hasPassword,
      @Schema(
          description = "The mechanisms for which the user has a SCRAM credential.") List<String> scramMechanisms) {}

  private static UserResource resource(Resources at, UserSummary user) {
    return new UserResource("KafkaUser", at.metadata("/users/" + user.name(), "/user=" + user.name()), at.clusterId(),
        user.name(), user.enabled(), user.hasPassword(),
        user.scramMechanisms().stream().map(ScramMechanism::saslName).toList());
  }
}
