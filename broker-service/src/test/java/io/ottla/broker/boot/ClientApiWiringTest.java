package io.ottla.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.gateway.AdminGateway;
import io.ottla.broker.gateway.GatewayFactory;
import io.ottla.broker.gateway.GroupGateway;
import io.ottla.broker.gateway.RecordGateway;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.web.bind.annotation.RestController;

class ClientApiWiringTest {
  /** Through others, clients could do what they may not. */
  @Test
  void controllersReachTheClusterOnlyThroughClientGateways() {
    List<Method> controllers = Arrays.stream(ClientApiWiring.class.getDeclaredMethods())
        .filter(method -> method.getReturnType().isAnnotationPresent(RestController.class)).toList();
    assertThat(controllers).hasSizeGreaterThan(15).allSatisfy(method -> assertThat(method.getParameterTypes())
        .as("take ClientGateways instead")
        .doesNotContain(RecordGateway.class, GroupGateway.class, AdminGateway.class, GatewayFactory.class));
  }
}
