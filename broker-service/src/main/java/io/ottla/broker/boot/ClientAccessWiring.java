package io.ottla.broker.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admission.ClientCapacity;
import io.ottla.broker.admission.UserLimits;
import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapShare;
import io.ottla.broker.http.api.AuthenticationFilter;
import io.ottla.broker.http.api.RequestFilter;
import io.ottla.broker.http.api.SessionCookies;
import io.ottla.broker.http.api.StartedInterceptor;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.records.decode.Decodings;
import io.ottla.broker.records.tail.TailFacade;
import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.registry.RegistryAccess;
import io.ottla.broker.registry.RegistryFacade;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.AccessTokens;
import io.ottla.broker.security.Admission;
import io.ottla.broker.security.Authenticator;
import io.ottla.broker.security.SecurityWarnings;
import io.ottla.broker.security.Throttle;
import io.ottla.broker.transaction.TransactionFacade;
import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.KafkaSecurity;
import io.ottla.common.config.Listener;
import io.ottla.common.config.Mechanism;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.PemBundles;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.time.MonotonicClock;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/**
 * Spring configuration of client authentication, authorization and quotas. The protocol adapters access the cluster
 * only through the facades, which enforce ACLs.
 */
@Configuration(proxyBeanMethods = false)
@Import({AdminFacade.class, RecordFacade.class, TailFacade.class, GroupFacade.class, TransactionFacade.class,
    RegistryFacade.class, RegistryAccess.class})
class ClientAccessWiring {
  private static final Logger LOG = LoggerFactory.getLogger(ClientAccessWiring.class);
  private static final int MAX_SILENCE_MS = 60_000;

  @Bean
  Access access(NodeConfig config, BrokerView view, MeterRegistry meters) {
    return new Access(config.security(), () -> currentSecurityImage(view), meters);
  }

  /**
   * Returns the current users and ACLs. Throws if the controllers have not responded recently, because a permission may
   * have been revoked since.
   */
  private static SecurityImage currentSecurityImage(BrokerView view) {
    if (!view.heardWithin(MAX_SILENCE_MS)) {
      throw new OttlaException(ErrorCode.CONTROLLER_NOT_AVAILABLE,
          "Cannot authorize the request: this broker's ACLs may be out of date because it has lost contact with the "
              + "controllers. Retry the request.");
    }
    return view.image().security();
  }

  @Bean
  RegisteredSchemas registeredSchemas(BrokerView view, HeapLedger heap, MemoryBudget memory, MeterRegistry meters) {
    return new RegisteredSchemas(view, heap.account(HeapShare.REGISTRY), memory, meters);
  }

  @Bean
  Decodings decodings(BrokerView view, RegisteredSchemas schemas, RegistryAccess access) {
    return new Decodings(view, schemas, access::mayRead);
  }

  @Bean
  SecurityWarnings securityWarnings(NodeConfig config, BrokerView view) {
    return new SecurityWarnings(config.security(), view);
  }

  @Bean
  Authenticator authenticator(NodeConfig config, BrokerView view, SslBundles bundles, Environment environment,
      MeterRegistry meters) {
    ClientSecurity settings = config.security();
    warnOfOpenListeners(config);
    return new Authenticator(settings, () -> view.image().security(),
        settings.mechanisms().contains(Mechanism.BEARER)
            ? new AccessTokens(settings.issuer(), new PemBundles(bundles, environment), MonotonicClock.system()) : null,
        MonotonicClock.system(), System::currentTimeMillis, meters);
  }

  @Bean
  Admission admission(BrokerView view, ClientCapacity capacity, MemoryBudget memory, MeterRegistry meters) {
    return new Admission(new Throttle(() -> view.image().security(), MonotonicClock.system(), meters),
        new UserLimits(capacity.connectionsPerListener(), capacity.longLivedRequests(memory)));
  }

  @Bean
  RequestFilter authenticationFilter(NodeConfig config, Authenticator authenticator, SessionCookies sessions,
      Admission admission, ClientServer server, StartedInterceptor started) {
    return new AuthenticationFilter(config.security().mechanisms(), server.tls(), authenticator, sessions, admission,
        started::requireStarted, ClientApiWiring.byPort(config, (at, _) -> at.name()));
  }

  private static void warnOfOpenListeners(NodeConfig config) {
    ClientSecurity settings = config.security();
    List<Listener> open = Stream.concat(config.clientListeners().keySet().stream(),
        config.kafkaListeners().stream().filter(one -> KafkaSecurity.of(settings, one).anonymous()))
        .filter(one -> !one.isLoopback()).toList();
    if (settings.anonymousAllowed() && !settings.enforcesAcls() && !open.isEmpty()) {
      LOG.warn(
          "event=open_to_everybody listeners={} meaning=\"any client that can reach these addresses can read, write "
              + "and delete all data\" remedy=\"enable security (docs/reference/security.md), or bind the listeners "
              + "to 127.0.0.1\"",
          open);
    }
  }
}
