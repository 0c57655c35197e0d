package io.ottla.broker.registry;

import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PathRule;
import io.ottla.broker.registry.format.avro.AvroReferences;
import io.ottla.broker.registry.format.provider.SchemaFormats;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The input of a parser: a text and the texts of its transitive references.
 *
 * @param references the texts by name, dependencies first
 */
record SchemaSource(SchemaType type, String text, SequencedMap<String, String> references) {
  /** Collects the references. If several versions have the same name, a direct reference wins, or else the first. */
  static SchemaSource of(RegistryImage image, SchemaContent content) {
    Map<String, SchemaReference> direct = new HashMap<>();
    content.references().forEach(reference -> direct.put(reference.name(), reference));
    SequencedMap<String, String> texts = new LinkedHashMap<>();
    collect(image, content.references(), direct, new HashSet<>(), texts);
    return new SchemaSource(content.type(), content.text(), texts);
  }

  /** The limit on transitive references bounds the depth of the recursion. */
  private static void collect(RegistryImage image, List<SchemaReference> references,
      Map<String, SchemaReference> direct, Set<String> visited, Map<String, String> texts) {
    for (SchemaReference declared : references) {
      if (visited.add(declared.name())) {
        SchemaReference reference = direct.getOrDefault(declared.name(), declared);
        StoredSchema target = image.version(reference.subject(), reference.version())
            .flatMap(version -> image.schema(version.id())).orElseThrow(() -> RegistryErrors.noReference(reference));
        collect(image, target.references(), direct, visited, texts);
        texts.put(reference.name(), target.text());
      }
    }
  }

  long characters() {
    return text.length() + references.values().stream().mapToLong(String::length).sum();
  }

  /** Parses a stored text. The caller must hold a permit of {@link ParserPermits}. */
  ParsedSchema parse(boolean strict) {
    return parse(strict, PathRule.STORED);
  }

  ParsedSchema parse(boolean strict, PathRule rule) {
    return SchemaFormats.of(type).parse(text, references, strict, rule);
  }

  /** Returns the text by which lookups compare the schema of this source. The caller must hold a permit. */
  String lookupKey(ParsedSchema parsed) {
    try {
      return type == SchemaType.AVRO && !references.isEmpty()
          ? AvroReferences.inline(parsed.canonicalText(), references.values())
              .orElseGet(() -> parsed.lookupText() + new TreeMap<>(references))
          : parsed.lookupText();
    } catch (InvalidSchemaException e) {
      return parsed.canonicalText(); // the other form exceeds the size limit
    }
  }
}
