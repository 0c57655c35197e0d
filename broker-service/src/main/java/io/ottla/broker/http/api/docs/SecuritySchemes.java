package io.ottla.broker.http.api.docs;

import io.ottla.common.config.Mechanism;
import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.oas.models.security.SecurityRequirement;
import io.swagger.v3.oas.models.security.SecurityScheme;
import java.util.Set;
import org.springdoc.core.customizers.OpenApiCustomizer;

/**
 * Declares the broker's authentication mechanisms, so that Swagger UI offers <i>Authorize</i> and generated clients
 * send credentials.
 */
public final class SecuritySchemes implements OpenApiCustomizer {
  private final Set<Mechanism> mechanisms;

  /** @param mechanisms the mechanisms that are enabled */
  public SecuritySchemes(Set<Mechanism> mechanisms) {
    this.mechanisms = mechanisms;
  }

  @Override
  public void customise(OpenAPI api) {
    if (mechanisms.contains(Mechanism.BASIC)) {
      declare(api, "basic", "A user name and password, or the ID and secret of an API key.");
    }
    if (mechanisms.contains(Mechanism.BEARER)) {
      declare(api, "bearer", "An access token, or an API key in the form `ID.SECRET`.");
    }
  }

  private static void declare(OpenAPI api, String scheme, String description) {
    api.getComponents().addSecuritySchemes(scheme,
        new SecurityScheme().type(SecurityScheme.Type.HTTP).scheme(scheme).description(description));
    api.addSecurityItem(new SecurityRequirement().addList(scheme));
  }
}
