package io.ottla.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.MetadataRecord.SchemaRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.record.Header;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Schemas and values for tests, written with single quotes. */
public final class TestSchemas {
  public static final String ORDER =
      json("{'type':'object','required':['amount'],'properties':{'amount':{'type':'number','minimum':0}}}");
  /** A value of {@link #events}. */
  public static final String EVENT =
      json("{'type':'e11','id':'123e4567-e89b-42d3-a456-426614174000','at':'2026-01-02T03:04:05Z','amount':1.5}");
  /** Needs about 40% of the reserve of a request for a number, and almost no work for another value. */
  public static final String COSTLY_NUMBERS =
      json("{'if':{'type':'number'},'then':{'$ref':'#/$defs/d0'}," + doubling("allOf", 16, "{'minimum':0}")
          .replace("{'$ref':'#/$defs/d0',", ""));

  private TestSchemas() {
  }

  public static String json(String singleQuoted) {
    return singleQuoted.replace('\'', '"');
  }

  /** Returns the topic t with this schema. */
  public static TopicImage topic(String schema) {
    MetadataLog log = MetadataLog.withBrokers(1);
    UUID id = log.create("t", 1, 1);
    log.add(new FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4),
        new SchemaRecord(id, 1, json(schema)));
    return log.image().topic(id).orElseThrow();
  }

  static List<Violation> violations(String schema, String value, Header... headers) {
    return CompiledSchema.of(json(schema)).violations(UTF_8.encode(json(value)), List.of(headers),
        new Budget(HeldMemory.unlimited()));
  }

  /** Returns a union of event types as generators write it, with the tag as the last property. */
  public static String events(String keyword, int types) {
    return json(IntStream.range(0, types)
        .mapToObj(i -> "{'type':'object','properties':{'id':{'pattern':'^([0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|"
            + "0{32}|f{32})$'},'at':{'pattern':'^([0-9]{4}-[0-9]{2}-[0-9]{2}|[a-z]{1,99})T[0-9:]{8}Z$'},"
            + "'amount':{'type':'number'},'type':{'type':'string','const':'e" + i + "'}},"
            + "'required':['id','at','amount','type'],'additionalProperties':false}")
        .collect(Collectors.joining(",", "{'" + keyword + "':[", "]}")));
  }

  /** Returns a schema in which each of the levels refers to the next level twice. */
  static String doubling(String keyword, int levels, String last) {
    return IntStream.range(0, levels)
        .mapToObj(i -> "'d%d':{'%s':[{'$ref':'#/$defs/d%d'},{'$ref':'#/$defs/d%3$d'}]}".formatted(i, keyword, i + 1))
        .collect(Collectors.joining(",", "{'$ref':'#/$defs/d0','$defs':{", ",'d" + levels + "':" + last + "}}"));
  }
}
