package io.ottla.controller.http.inbound;

import io.ottla.common.access.Audit;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.http.InternalServer;
import io.ottla.common.wire.AlterSecurityRequest;
import io.ottla.common.wire.CredentialsResponse;
import io.ottla.controller.runtime.Controller;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;

/**
 * What passwords and API keys are checked with, for backups, and changes of it by operators who cannot log in. Whoever is let in here knows a
 * secret of the nodes, and could read and write all of it as brokers do; here it is noted. Clients' listeners never hand it out.
 */
final class CredentialEndpoints {
  private static final String PATH = "/cluster/v1/credentials";
  private static final int MAX_BODY_BYTES = 16 * 1024 * 1024;

  private final ControllerHost host;

  CredentialEndpoints(ControllerHost host) {
    this.host = host;
  }

  void addTo(InternalServer server) {
    ControllerRoutes routes = new ControllerRoutes(host, server);
    routes.add("GET", PATH, CredentialEndpoints::read);
    routes.add("POST", PATH, CredentialEndpoints::change);
  }

  private static Object read(HttpServletRequest in, Controller controller) throws IOException {
    AlterSecurityRequest all = AlterSecurityRequest.making(ControllerRoutes.await(controller.read()).security());
    Audit.credentialsRead(in.getRemoteAddr());
    return new CredentialsResponse(controller.identity().clusterId(), all);
  }

  private static Object change(HttpServletRequest in, Controller controller) throws IOException {
    AlterSecurityRequest request = InternalExchange.json(in, MAX_BODY_BYTES, AlterSecurityRequest.class);
    Audit.changedWithoutLogin(in.getRemoteAddr(), request);
    return ControllerRoutes.await(controller.administer(request.asRestore()));
  }
}
