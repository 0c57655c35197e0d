package io.ottla.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.registry.Submission.Origin;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PathRule;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.common.wire.admin.RegisterSchemaRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One subject of a registry. */
final class RegistryFixture {
  static final String SUBJECT = "s";
  private static final RequestContext CONTEXT = LaggingCluster.anonymous();

  final LaggingCluster cluster = new LaggingCluster();
  private final RegisteredSchemas schemas = RegisteredSchemas.of(cluster);
  private final RegistryFacade facade = cluster.facade(schemas, new SimpleMeterRegistry());
  final AuthorizedRegistry client = facade.forClient(CONTEXT);
  final RegistryAdmin admin = facade.admin(CONTEXT);
  /** The warnings of the last registration. */
  final List<String> warnings = new ArrayList<>();

  static Submission protobuf(String text, boolean normalize) {
    return new Submission(Submission.of(SchemaType.PROTOBUF, text).content(), normalize, null, null, null, false);
  }

  /** Stores a schema in the form that versions before 0.4 gave it. */
  StoredSchema storeCompiled(Submission submission) {
    RegistryImage image = schemas.image();
    try (Candidate candidate = new Candidate(image, submission.content(), Boolean.TRUE.equals(submission.normalize()),
        PathRule.COMPILED, schemas.permits())) {
      int id = cluster
          .administer(new RegisterSchemaRequest(SUBJECT, candidate.canonical(), image.revisions(SUBJECT, List.of())))
          .id();
      return schemas.image().schema(id).orElseThrow();
    }
  }

  RegistryFixture countMapEntries(boolean value) {
    cluster.change(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, "schema.registry.count.map.entries",
        Boolean.toString(value)));
    return this;
  }

  StoredSchema register(Submission submission) {
    warnings.clear();
    return client.register(SUBJECT, submission, warnings::add).schema();
  }

  /** Sends the request with which the CLI restores or imports a Protobuf schema. */
  StoredSchema copy(int id, String text, @Nullable Origin origin) {
    return register(new Submission(protobuf(text, false).content(), false, id, null, null, true, origin));
  }

  /** Returns the id, or 0 if the lookup finds none. */
  int lookUp(Submission submission) {
    try {
      return client.lookUp(SUBJECT, submission, false).schema().id();
    } catch (OttlaException e) {
      assertThat(e.code()).as(e.getMessage()).isIn(ErrorCode.SCHEMA_ID_NOT_FOUND, RegistryErrors.noSubject("").code());
      return 0;
    }
  }

  ParsedSchema parsed(StoredSchema stored) {
    return client.resolve(stored.id()).parsed();
  }
}
