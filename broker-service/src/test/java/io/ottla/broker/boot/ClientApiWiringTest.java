package io.ottla.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.group.GroupGatewayFactory;
import io.ottla.broker.queue.QueueCalls;
import io.ottla.broker.queue.QueueCoordinators;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.RecordGatewayFactory;
import io.ottla.broker.records.direct.DirectGateway;
import io.ottla.broker.transaction.AtomicWriteGateway;
import io.ottla.broker.transaction.BackupPointGateway;
import io.ottla.broker.transaction.TransactionGateway;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.RestController;

class ClientApiWiringTest {
  /** Through others, clients could do what they may not. */
  @Test
  void controllersReachTheClusterOnlyThroughFacades() {
    List<Executable> controllers = new ArrayList<>(Arrays.stream(ClientApiWiring.class.getDeclaredMethods())
        .filter(method -> method.getReturnType().isAnnotationPresent(RestController.class)).toList());
    Stream.of(ClientApiWiring.class, AdminApiWiring.class, QueueApiWiring.class, RegistryApiWiring.class,
        CheckpointApiWiring.class)
        .flatMap(wiring -> Stream.of(wiring.getAnnotation(Import.class).value()))
        .filter(imported -> imported.isAnnotationPresent(RestController.class))
        .forEach(imported -> controllers.addAll(List.of(imported.getDeclaredConstructors())));
    assertThat(controllers).hasSizeGreaterThan(15).allSatisfy(method -> assertThat(method.getParameterTypes())
        .as("take a facade instead")
        .doesNotContain(RecordGateway.class, GroupGateway.class, AdminGateway.class, RecordGatewayFactory.class,
            GroupGatewayFactory.class, AdminGatewayFactory.class, DirectGateway.class, TransactionGateway.class,
            QueueCoordinators.class, QueueCalls.class, AtomicWriteGateway.class, BackupPointGateway.class));
  }
}
