package io.ottla.broker.security;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.Mechanism;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.security.AclMistakes;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import io.ottla.common.security.access.Audit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs one warning for each likely misconfiguration in the security metadata, such as an ACL that has no effect. */
public final class SecurityWarnings implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SecurityWarnings.class);
  private static final long CHECK_INTERVAL_MS = 1_000;

  private final ClientSecurity settings;
  private final BrokerView view;
  private final ScheduledExecutorService timer = NodeThreads.timer("ottla-security-warnings");
  private long checkedAt = -1;
  private Set<String> logged = Set.of();

  /** Starts watching the metadata of {@code view}. */
  public SecurityWarnings(ClientSecurity settings, BrokerView view) {
    this.settings = settings;
    this.view = view;
    var _ = timer.scheduleWithFixedDelay(this::check, 0, CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  private void check() {
    long epoch = view.brokerEpoch();
    if (epoch < 0 || view.image().index() < epoch) {
      return; // the broker has not replayed the metadata up to its own registration yet
    }
    SecurityImage security = view.image().security();
    if (security.changedAt() != checkedAt) {
      checkedAt = security.changedAt();
      List<String> warnings = of(settings, security);
      warnings.stream().filter(warning -> !logged.contains(warning)).forEach(warning -> LOG.warn("{}", warning));
      logged = Set.copyOf(warnings);
    }
  }

  static List<String> of(ClientSecurity settings, SecurityImage security) {
    List<String> warnings = new ArrayList<>();
    if (settings.mechanisms().equals(Set.of(Mechanism.BASIC))
        && security.users().values().stream().noneMatch(User::enabled)) {
      warnings.add("event=no_users meaning=\"authentication.mechanisms is basic, but the cluster has no enabled user,"
          + " so no client can authenticate\" remedy=\"run `ottla users reset admin` with the controllers' secret;"
          + " for a new cluster, set bootstrap.admin.password.file on all controllers before their first start\"");
    }
    security.acls().forEach(acl -> AclMistakes.of(acl).ifPresent(mistake -> warnings.add("event=acl_ineffective acl=\""
        + Audit.whole(acl.toString()) + "\" remedy=\"" + Audit.whole(mistake) + " Then delete this ACL.\"")));
    for (QuotaEntity entity : security.quotas().keySet()) {
      entity.mistake().ifPresent(mistake -> warnings
          .add("event=quota_ineffective remedy=\"" + Audit.whole(mistake) + " Then remove this quota.\""));
    }
    return warnings;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
