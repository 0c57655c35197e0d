package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.records.typed.Encoding;
import io.ottla.broker.records.typed.Encoding.Input;
import io.ottla.broker.records.typed.RecordEncodings;
import io.ottla.broker.records.typed.SchemaChoice;
import io.ottla.common.metadata.settings.RecordPart;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The keys and values of one request whose encoding differs from the request's, by the index of their record. */
final class RecordInputs {
  /** The heap size of the objects for {@link #setDecoded}, without the message. */
  static final int DECODED_BYTES = 160;

  private final Part keys = new Part();
  private final Part values = new Part();

  private static final class Part {
    private final BitSet strings = new BitSet(0);
    private final BitSet bytes = new BitSet(0);
    private final Map<Integer, Encoding> decoded = new HashMap<>();

    IntFunction<Encoding> encodings(Encoding usual) {
      Encoding string = new Encoding(Input.STRING, usual.choice(), usual.message());
      Encoding stored = new Encoding(Input.BYTES, usual.choice(), usual.message());
      boolean ownSchemas = !decoded.isEmpty() && !usual.namesSchema();
      return index -> ownSchemas && decoded.containsKey(index) ? decoded.get(index)
          : bytes.get(index) ? stored : strings.get(index) && usual.input() == Input.JSON ? string : usual;
    }
  }

  /** Marks a key that was a JSON string and has lost its quotes. */
  void setStringKey(int index) {
    keys.strings.set(index);
  }

  /** Marks a key or value whose record specifies its bytes, which no schema may convert. */
  void setBytes(int index, RecordPart part) {
    of(part).bytes.set(index);
  }

  /** Marks JSON that a read has decoded. The same schema encodes it, unless the request selects another one. */
  void setDecoded(int index, RecordPart part, int schemaId, @Nullable String message) {
    of(part).decoded.put(index, new Encoding(Input.JSON, SchemaChoice.ofId(null, schemaId), message));
  }

  private Part of(RecordPart part) {
    return part == RecordPart.KEY ? keys : values;
  }

  /** Combines the marks with the request's encodings. Decoded records must have been marked before. */
  RecordEncodings encodings(SchemaOptions options, Encoding key, Encoding value) {
    return options.forEach(keys.encodings(key), values.encodings(value),
        key.namesSchema() || value.namesSchema() || !keys.decoded.isEmpty() || !values.decoded.isEmpty());
  }
}
