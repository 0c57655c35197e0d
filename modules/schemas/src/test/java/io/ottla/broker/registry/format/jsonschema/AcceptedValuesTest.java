package io.ottla.broker.registry.format.jsonschema;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.seeds.SeedRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A property test against the validator: a reader that is judged compatible accepts every value that the writer
 * accepts. The schemas have no {@code default} and no {@code oneOf}, for which the rules deliberately allow more.
 */
class AcceptedValuesTest {
  private static final List<String> SCALARS =
      List.of("null", "true", "false", "0", "1", "2", "3", "1.5", "''", "'a'", "'ab'", "'b'");
  /** The keywords of one group exclude each other. S stands for a subschema, N for a number and V for a value. */
  private static final List<List<String>> KEYWORDS = List.of(
      List.of("'type':'integer'", "'type':'number'", "'type':'object'", "'type':['string','null']", "'type':'array'"),
      List.of("'enum':[V,V]", "'const':V"), List.of("'minimum':N", "'exclusiveMinimum':N", "'maximum':N"),
      List.of("'multipleOf':2", "'multipleOf':0.5"), List.of("'maxLength':N", "'pattern':'^a'"),
      List.of("'minItems':N", "'maxItems':N", "'uniqueItems':true"), List.of("'minProperties':N", "'maxProperties':N"),
      List.of("'required':['a']", "'required':['a','b']"),
      List.of("'properties':{'a':S}", "'properties':{'a':S,'b':S}", "'properties':{'b':{'$ref':'#'}}"),
      List.of("'patternProperties':{'^a':S}", "'patternProperties':{'b':S}"), List.of("'additionalProperties':S"),
      List.of("'items':S", "'items':[S]", "'items':[S,S],'additionalItems':S", "'items':{'$ref':'#'}"),
      List.of("'contains':S", "'propertyNames':S"), List.of("'dependencies':{'a':['b']}", "'dependencies':{'a':S}"),
      List.of("'anyOf':[S,S]"), List.of("'allOf':[S,S]"), List.of("'not':S", "'if':S,'then':S,'else':S"));

  /** Generates the schema of a seed, and drops or replaces some keywords at random. */
  private record Generator(Random mutations, int oneIn) {
    String schema(long seed, int depth) {
      Random random = new Random(seed);
      if (depth > 0 && random.nextInt(6) == 0) {
        return String.valueOf(random.nextBoolean() ^ mutates());
      }
      List<List<String>> groups = new ArrayList<>(KEYWORDS.subList(0, depth < 2 ? KEYWORDS.size() : 8));
      Collections.shuffle(groups, random);
      StringJoiner members = new StringJoiner(",", "{", "}");
      for (List<String> group : groups.subList(0, depth == 0 ? 4 : 1 + random.nextInt(2))) {
        long own = random.nextLong();
        if (!mutates()) {
          members.add(keyword(group, new Random(mutates() ? mutations.nextLong() : own), depth));
        }
      }
      return members.toString();
    }

    private String keyword(List<String> group, Random random, int depth) {
      StringBuilder text = new StringBuilder();
      for (String part : pick(group, random).splitWithDelimiters("\\b[SNV]\\b", 0)) {
        text.append(switch (part) {
          case "S" -> schema(random.nextLong(), depth + 1);
          case "N" -> String.valueOf(random.nextInt(3));
          case "V" -> value(random, 1);
          default -> part;
        });
      }
      return text.toString();
    }

    private boolean mutates() {
      return mutations.nextInt(oneIn) == 0;
    }
  }

  @Tag("simulation")
  @Test
  void aCompatibleReaderAcceptsTheValuesOfTheWriter() {
    SeedRange seeds = SeedRange.configured().times(5);
    LongAdder checked = new LongAdder();
    seeds.forEach(seed -> {
      Random random = new Random(seed * 0x9E3779B97F4A7C15L);
      long common = random.nextLong();
      ParsedSchema writer = Schemas.parse(new Generator(random, 10).schema(common, 0));
      ParsedSchema reader = Schemas.parse(new Generator(random, 10).schema(common, 0));
      if (!reader.canRead(writer, false).isEmpty()) {
        return;
      }
      for (int i = 0; i < 100; i++) {
        String value = value(random, 0);
        if (Schemas.accepts(writer, value)) {
          checked.increment();
          assertThat(Schemas.accepts(reader, value))
              .as("%s of %s in %s", value, writer.canonicalText(), reader.canonicalText()).isTrue();
        }
      }
    }, runs -> {
      assertThat(checked.intValue()).isGreaterThan(5 * runs);
    });
  }

  private static String value(Random random, int depth) {
    return switch (random.nextInt(depth == 0 ? 3 : 2 + 3 * depth)) {
      case 0 -> Stream.generate(() -> value(random, depth + 1)).limit(depth < 3 ? random.nextInt(4) : 0)
          .collect(Collectors.joining(",", "[", "]"));
      case 1 -> Stream.of("a", "b", "ab", "c").filter(_ -> depth < 3 && random.nextInt(5) < 2)
          .map(name -> "'" + name + "':" + value(random, depth + 1)).collect(Collectors.joining(",", "{", "}"));
      default -> pick(SCALARS, random);
    };
  }

  private static String pick(List<String> options, Random random) {
    return options.get(random.nextInt(options.size()));
  }
}
