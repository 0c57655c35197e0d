package io.ottla.broker.registry.format.avro;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.jspecify.annotations.Nullable;

/** Generates schemas and values. Two generators with the same seed and different mutations give related schemas. */
final class RandomSchemas {
  private static final List<String> SCALARS = List.of("'null'", "'boolean'", "'int'", "'long'", "'float'", "'double'",
      "'string'", "'bytes'", "{'type':'int','logicalType':'date'}", "{'type':'int','logicalType':'time-millis'}",
      "{'type':'long','logicalType':'time-micros'}", "{'type':'long','logicalType':'timestamp-millis'}",
      "{'type':'long','logicalType':'timestamp-nanos'}", "{'type':'long','logicalType':'local-timestamp-micros'}",
      "{'type':'bytes','logicalType':'decimal','precision':30,'scale':3}");
  /** These texts look like the plain form of other types, or like the name of a branch. */
  private static final List<String> TEXTS = List.of("", "A", "NaN", "1.5", "AAAA", "1970-01-01", "int", "map", "string",
      "f0", "é\n\"\\😀\u0001", "a text that is longer than eight bytes");
  private static final List<Long> INTEGERS = List.of(0L, -1L, 86_399_999L, Long.MIN_VALUE, Long.MAX_VALUE,
      (long) Integer.MIN_VALUE, (long) Integer.MAX_VALUE);

  private final Random shape;
  private final Random mutations;
  private int names;

  private RandomSchemas(long seed, long mutationSeed) {
    shape = random(seed);
    mutations = random(31 * seed + mutationSeed);
  }

  /** The first numbers of generators with adjacent seeds are similar. */
  static Random random(long seed) {
    return new Random(seed * 0x9E3779B97F4A7C15L);
  }

  static String schema(long seed, long mutationSeed) {
    return Avro.json(new RandomSchemas(seed, mutationSeed).record(3));
  }

  private boolean mutates() {
    return mutations.nextInt(25) == 0;
  }

  private String type(int depth) {
    if (shape.nextInt(3) > 0) {
      String type = branch(depth);
      return mutates() && !type.equals("'null'") ? "['null'," + type + "]" : type;
    }
    Map<String, String> branches = new LinkedHashMap<>();
    for (int count = 1 + shape.nextInt(4); count > 0; count--) {
      String type = branch(depth);
      branches.putIfAbsent(new Schema.Parser().parse(Avro.json(type)).getFullName(), type);
    }
    return "[" + String.join(",", branches.values()) + "]";
  }

  private String branch(int depth) {
    return switch (shape.nextInt(depth == 0 ? 6 : 10)) {
      case 4 -> "{'type':'enum','name':'E" + names++ + "','symbols':" + (mutates() ? "['B','A','C']" : "['A','B']")
          + (mutations.nextBoolean() ? ",'default':'A'}" : "}");
      case 5 -> "{'type':'fixed','name':'F" + names++ + "','size':" + (mutates() ? 2 : 3) + "}";
      case 6 -> "{'type':'array','items':" + type(depth - 1) + "}";
      case 7 -> "{'type':'map','values':" + type(depth - 1) + "}";
      case 8, 9 -> record(depth - 1);
      default -> {
        int index = shape.nextInt(SCALARS.size());
        yield SCALARS.get((index + (mutates() ? 1 : 0)) % SCALARS.size());
      }
    };
  }

  private String record(int depth) {
    String name = "n.R" + names++;
    List<String> fields = new ArrayList<>();
    for (int i = shape.nextInt(4); i >= 0; i--) {
      String type = type(depth);
      if (!mutates()) {
        fields.add(mutates() ? "{'name':'g" + i + "','aliases':['f" + i + "'],'type':" + type + "}"
            : Avro.field("f" + i, type));
      }
    }
    if (mutations.nextInt(4) == 0) {
      fields.add(Avro.field("next", "['null','" + name + "']", "null"));
    }
    return Avro.record(name, fields.toArray(String[]::new));
  }

  /** Returns a value in the library's generic representation. */
  static @Nullable Object value(Schema schema, Random random) {
    return switch (schema.getType()) {
      case NULL -> null;
      case BOOLEAN -> random.nextBoolean();
      case INT -> (int) integer(random);
      case LONG -> integer(random);
      case FLOAT -> random.nextInt(5) == 0 ? Float.NaN : (float) integer(random) / 7;
      case DOUBLE -> random.nextInt(5) == 0 ? Double.NEGATIVE_INFINITY : (double) integer(random) / 4;
      case STRING -> pick(TEXTS, random);
      case BYTES -> ByteBuffer.wrap(schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
          ? BigInteger.valueOf(integer(random)).shiftLeft(random.nextInt(8))
              .remainder(BigInteger.TEN.pow(decimal.getPrecision())).toByteArray()
          : bytes(random.nextInt(5), random));
      case FIXED -> new GenericData.Fixed(schema, bytes(schema.getFixedSize(), random));
      case ENUM -> new GenericData.EnumSymbol(schema, pick(schema.getEnumSymbols(), random));
      case UNION -> value(pick(schema.getTypes(), random), random);
      case ARRAY -> {
        List<@Nullable Object> items = new ArrayList<>();
        for (int count = random.nextInt(3); count > 0; count--) {
          items.add(value(schema.getElementType(), random));
        }
        yield items;
      }
      case MAP -> {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        for (int count = random.nextInt(3); count > 0; count--) {
          map.put(pick(TEXTS, random), value(schema.getValueType(), random));
        }
        yield map;
      }
      case RECORD -> {
        GenericData.Record record = new GenericData.Record(schema);
        schema.getFields().forEach(field -> record.put(field.pos(), value(field.schema(), random)));
        yield record;
      }
    };
  }

  private static long integer(Random random) {
    return random.nextBoolean() ? pick(INTEGERS, random) : random.nextLong() >> random.nextInt(Long.SIZE);
  }

  private static byte[] bytes(int length, Random random) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private static <T> T pick(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
