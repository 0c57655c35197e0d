package io.ottla.broker.http.api.v3;

import io.ottla.broker.gateway.AdminGateway;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.v3.request.SecurityRequests;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.User;
import io.ottla.common.wire.AlterSecurityRequest;
import io.ottla.common.wire.AlterSecurityRequest.UserAction;
import io.ottla.common.wire.AlterSecurityRequest.UserChange;
import io.ottla.formats.security.PasswordRules;
import io.ottla.formats.security.PasswordVerifier;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.headers.Header;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.validation.Valid;
import java.net.URI;
import java.security.SecureRandom;
import java.util.List;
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

/**
 * Users who log in with a password. The password goes no further than this broker: the controllers get its verifier.
 */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/users", produces = MediaTypes.JSON)
public final class UsersController {
  private final BrokerView view;
  private final PerRequest<AdminGateway> admin;
  private final SecureRandom random = new SecureRandom();

  /** Shows the image of {@code view}; changes go to {@code admin}. */
  public UsersController(BrokerView view, PerRequest<AdminGateway> admin) {
    this.view = view;
    this.admin = admin;
  }

  /** All users. */
  @Operation(operationId = "listUsers", tags = "Security", summary = "Users who log in with a password")
  @ApiResponse(responseCode = "200", description = "By name.", useReturnTypeSchema = true)
  @GetMapping
  public Collection<UserResource> list(@PathVariable String cluster, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    return Collection.of("KafkaUserList", at.url("/users"),
        new MappedList<>(List.copyOf(view.image().security().users().values()), user -> UserResource.of(at, user)));
  }

  /** One user. */
  @Operation(operationId = "describeUser", tags = "Security", summary = "A user")
  @ApiResponse(responseCode = "200", description = "Without the password.", useReturnTypeSchema = true)
  @GetMapping("/{user}")
  public UserResource one(@PathVariable String cluster, @PathVariable String user, HttpServletRequest request) {
    return UserResource.of(Resources.of(request, cluster), require(user));
  }

  /** Makes a user, who may do nothing yet. */
  @Operation(operationId = "createUser", tags = "Security", summary = "Create a user",
      description = "What the user may do, access control entries say.")
  @ApiResponse(responseCode = "201", description = "The user can log in at every broker.", useReturnTypeSchema = true,
      headers = @Header(name = "Location", ref = "#/components/headers/Location"))
  @PostMapping
  public ResponseEntity<UserResource> create(@PathVariable String cluster,
      @Valid @RequestBody SecurityRequests.CreateUser body, HttpServletRequest request) {
    change(body.userName(), UserAction.CREATE, verifier(body.password()), true, request);
    UserResource made = UserResource.of(Resources.of(request, cluster),
        new User(body.userName(), "", true));
    return ResponseEntity.created(URI.create(made.metadata().self())).body(made);
  }

  /** Enables or disables a user. */
  @Operation(operationId = "changeUser", tags = "Security", summary = "Let a user log in, or not")
  @ApiResponse(responseCode = "200", description = "It holds on every broker, also for API keys of the user.",
      useReturnTypeSchema = true)
  @PatchMapping("/{user}")
  public UserResource enable(@PathVariable String cluster, @PathVariable String user,
      @Valid @RequestBody SecurityRequests.ChangeUser body, HttpServletRequest request) {
    change(user, UserAction.UPDATE, null, body.isEnabled(), request);
    return UserResource.of(Resources.of(request, cluster), require(user));
  }

  /** Gives a user another password. */
  @Operation(operationId = "setPassword", tags = "Security", summary = "Give a user another password")
  @ApiResponse(responseCode = "204", description = "The old one is of no use any more.")
  @PutMapping("/{user}/password")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  public void password(@PathVariable String cluster, @PathVariable String user,
      @Valid @RequestBody SecurityRequests.SetPassword body, HttpServletRequest request) {
    require(user);
    change(user, UserAction.UPDATE, verifier(body.password()), null, request);
  }

  /** Removes a user. */
  @Operation(operationId = "deleteUser", tags = "Security", summary = "Delete a user",
      description = "With the user's API keys. Access control entries that name the user stay.")
  @ApiResponse(responseCode = "204", description = "The user cannot log in any more.")
  @DeleteMapping("/{user}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  public void delete(@PathVariable String cluster, @PathVariable String user, HttpServletRequest request) {
    require(user);
    change(user, UserAction.DELETE, null, null, request);
  }

  private void change(String user, UserAction action, @Nullable String verifier, @Nullable Boolean enabled,
      HttpServletRequest request) {
    admin.of(request).administer(AlterSecurityRequest.of(new UserChange(user, action, verifier, enabled)));
  }

  private String verifier(String password) {
    PasswordRules.problem(password).ifPresent(problem -> {
      throw ErrorCode.MALFORMED_BODY.exception("'password' " + problem + ".");
    });
    return PasswordVerifier.of(password, random);
  }

  private User require(String name) {
    return view.image().security().user(name)
        .orElseThrow(() -> ErrorCode.NOT_FOUND.exception("User " + name + " cannot be found."));
  }
}
