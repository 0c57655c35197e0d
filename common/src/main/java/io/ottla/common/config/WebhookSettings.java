package io.ottla.common.config;

import java.util.List;
import java.util.Objects;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;

// @formatter:off: as in NodeConfig
/** The settings for push subscriptions. */
public record WebhookSettings(
    @Name("webhook.allowed.destinations") @DefaultValue
    @Doc("The destinations that push subscriptions may post to: `public` (HTTPS to globally routable addresses), "
        + "`host:port`, and CIDR ranges. When empty, no destination is allowed. Set it on every broker.")
    List<AllowedDestination> allowed) {
  // @formatter:on

  /** Drops empty list elements. */
  public WebhookSettings {
    allowed = allowed.stream().filter(Objects::nonNull).toList();
  }
}
