package io.ottla.broker.records.typed;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.registry.RegistryRules;
import io.ottla.common.wire.admin.DeleteSubjectRequest;
import io.ottla.common.wire.admin.RegisterSchemaRequest;
import java.util.List;

/** Schemas for the tests of typed topics, and the metadata records that register them. */
public final class TestSubjects {
  public static final String ORDER = """
      {"type":"record","name":"Order","namespace":"shop","fields":[{"name":"id","type":"long"},\
      {"name":"note","type":["null","string"],"default":null}]}""";
  /** An order that requires a field which {@link #ORDER} lacks. */
  public static final String PAID_ORDER = """
      {"type":"record","name":"Order","namespace":"shop","fields":[{"name":"paid","type":"boolean"}]}""";
  public static final String STRING = "\"string\"";

  private TestSubjects() {
  }

  /** Returns the records that add a version, without a compatibility check. */
  public static List<MetadataRecord> register(MetadataImage image, String subject, SchemaType type, String text) {
    return RegistryRules.decide(image, new RegisterSchemaRequest(subject,
        new SchemaContent(type, text, List.of(), null), image.registry().revisions(subject, List.of()))).records();
  }

  public static List<MetadataRecord> delete(MetadataImage image, String subject, boolean permanent) {
    return RegistryRules.decide(image, new DeleteSubjectRequest(subject, null, permanent)).records();
  }
}
