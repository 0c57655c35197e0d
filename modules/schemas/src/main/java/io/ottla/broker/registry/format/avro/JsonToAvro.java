package io.ottla.broker.registry.format.avro;

import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.PayloadBudget;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.apache.avro.Schema;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;

/**
 * Converts one JSON value to an Avro payload.
 *
 * <p>In the strict mapping, a union takes a bare value if exactly one branch fits, or {@code {"branch":value}}. If an
 * object can be read in both ways, it is a bare value in a union with one branch other than null. In any other union,
 * it selects a branch, because some values have no other form. Branches are tried in dry runs, which write nothing.
 *
 * <p>The plain mapping is lenient: it also converts strings, and gives a scalar that fits several branches its
 * {@linkplain ScalarBranches natural one}. Leniency never changes the payload of a value that fits strictly, because
 * the bytes of a key determine its partition.
 */
final class JsonToAvro {
  private static final int ABSENT = 0;
  private static final int NO_BRANCH = -1;
  private static final int FAILED_TRIAL_STEPS = 10;
  /** The size of a key with its entry in a set, without its characters. */
  private static final int KEY_BYTES = 100;
  private static final int[] EMPTY = {};

  /** The index of a branch that fits, and the token of its value. */
  private record Selection(int branch, int token) {}

  private final JsonTape json;
  private final boolean plain;
  private final PayloadBudget budget;
  private final ScalarEncoder scalars;
  private Encoder out;
  private @Nullable Encoder discarding;
  private @Nullable PayloadReader defaults;
  private boolean dryRun;
  private boolean lenient;
  /** A stack with the token of each field of the records in progress. The root's token is never a field's. */
  private int[] fieldTokens = EMPTY;
  private int fieldCount;

  JsonToAvro(JsonTape json, JsonMapping mapping, OutputStream output, PayloadBudget budget) {
    this.json = json;
    this.plain = mapping != JsonMapping.PROXY;
    this.lenient = plain && mapping != JsonMapping.STRICT;
    this.budget = budget;
    this.scalars = new ScalarEncoder(json, mapping, budget);
    this.out = EncoderFactory.get().directBinaryEncoder(output, null);
  }

  void convert(AvroType root) {
    try {
      if (root.kind == Schema.Type.BYTES) {
        scalars.rejectNumberAsBase64(root, JsonTape.ROOT);
        out.writeFixed(scalars.binary(root, JsonTape.ROOT));
      } else {
        write(root, JsonTape.ROOT, 0);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether a plain value that fits a branch selects that branch without its name. */
  static boolean selectsBareValue(JsonTape json, AvroType union, AvroType branch, int depth, PayloadBudget budget) {
    JsonToAvro trials = new JsonToAvro(json, JsonMapping.STRICT, OutputStream.nullOutputStream(), budget);
    int named = trials.namedBranch(union, JsonTape.ROOT);
    if (named != NO_BRANCH && trials.failure(union.children[named], trials.onlyValue(JsonTape.ROOT), depth) == null) {
      return false;
    }
    budget.spend(union.children.length);
    for (AvroType other : union.children) {
      if (other != branch && trials.hasKindOf(other, JsonTape.ROOT)
          && trials.failure(other, JsonTape.ROOT, depth) == null) {
        return false;
      }
    }
    return true;
  }

  private void write(AvroType type, int token, int depth) throws IOException {
    switch (type.kind) {
      case RECORD -> writeRecord(type, token, PayloadReader.deeper(depth));
      case ARRAY, MAP -> writeItems(type, token, PayloadReader.deeper(depth));
      case UNION -> {
        if (plain) {
          writePlainUnion(type, token, depth);
        } else {
          writeProxyUnion(type, token, depth);
        }
      }
      default -> {
        if (!dryRun) { // this rejection must not make a union select another branch
          scalars.rejectNumberAsBase64(type, token);
        }
        scalars.write(type, token, lenient, out);
      }
    }
  }

  private void writeRecord(AvroType type, int token, int depth) throws IOException {
    scalars.require(type, token, JsonTape.OBJECT);
    budget.spend(type.fields.length);
    int base = findFields(type, token);
    for (int i = 0; i < type.fields.length; i++) {
      AvroType.Field field = type.fields[i];
      try {
        if (fieldTokens[base + i] == ABSENT) {
          writeDefault(field, depth);
        } else {
          write(field.type, fieldTokens[base + i], depth);
        }
      } catch (InvalidPayloadException e) {
        throw e.within(field.name);
      }
    }
    fieldCount = base;
  }

  /** Pushes the token of each field, and returns the index of the first. */
  private int findFields(AvroType type, int token) {
    int base = fieldCount;
    fieldCount += type.fields.length;
    if (fieldCount > fieldTokens.length) {
      budget.allocate(2L * Integer.BYTES * (fieldCount - fieldTokens.length / 2));
      fieldTokens = Arrays.copyOf(fieldTokens, 2 * fieldCount);
    }
    Arrays.fill(fieldTokens, base, fieldCount, ABSENT);
    int index = 0;
    for (int name = json.first(token), end = json.next(token); name < end; name = json.next(json.next(name))) {
      // Members usually arrive in the schema's order, and then need no lookup.
      if (index == type.fields.length || !json.matches(name, type.fields[index].quotedName)) {
        String text = json.text(name);
        index = type.indexes.getOrDefault(text, -1);
        if (index < 0) {
          throw new InvalidPayloadException("", "the " + type.describe() + " has no such field").within(text);
        }
      }
      if (fieldTokens[base + index] != ABSENT) {
        throw new InvalidPayloadException("", "the field occurs twice").within(type.fields[index].name);
      }
      fieldTokens[base + index++] = json.next(name);
    }
    return base;
  }

  private void writeDefault(AvroType.Field field, int depth) throws IOException {
    byte[] value = field.defaultValue;
    if (value == null) {
      throw new InvalidPayloadException("", "the field is missing, and has no valid default");
    }
    if (field.defaultProblem != null && !dryRun) { // this rejection must not make a union select another branch
      throw new InvalidPayloadException("", field.defaultProblem);
    }
    budget.spend(value.length / 16);
    // The default may exceed the depth limit here, or the precision of a decimal.
    defaults = defaults != null ? defaults : new PayloadReader(budget);
    defaults.open(value, 0, value.length).skip(field.type, depth);
    out.writeFixed(value);
  }

  private void writeItems(AvroType type, int token, int depth) throws IOException {
    boolean isMap = type.kind == Schema.Type.MAP;
    scalars.require(type, token, isMap ? JsonTape.OBJECT : JsonTape.ARRAY);
    int size = json.size(token);
    budget.spend(size);
    // The decoder also uses dry runs, and must accept a stored map with a repeated key.
    if (isMap && size > 1 && !dryRun) {
      requireDistinctKeys(token);
    }
    out.setItemCount(size);
    int item = json.first(token);
    for (int index = 0; index < size; index++) {
      int value = isMap ? json.next(item) : item;
      if (isMap) {
        scalars.writeString(item, out);
      }
      try {
        write(type.element(), value, depth);
      } catch (InvalidPayloadException e) {
        throw isMap ? e.within(json.text(item)) : e.within(index);
      }
      item = json.next(value);
    }
    out.writeArrayEnd();
  }

  private void requireDistinctKeys(int object) {
    Set<String> keys = new HashSet<>();
    long charged = 0;
    for (int name = json.first(object), end = json.next(object); name < end; name = json.next(json.next(name))) {
      long bytes = KEY_BYTES + 2L * json.length(name);
      budget.spend(1);
      budget.allocate(bytes);
      charged += bytes;
      String key = json.text(name);
      if (!keys.add(key)) {
        throw new InvalidPayloadException("", "the key occurs twice").within(key);
      }
    }
    budget.free(charged);
  }

  private void writeProxyUnion(AvroType union, int token, int depth) throws IOException {
    boolean isNull = json.kind(token) == JsonTape.NULL;
    int index = isNull ? union.indexes.getOrDefault("null", NO_BRANCH) : namedBranch(union, token);
    if (index == NO_BRANCH) {
      throw json.mismatch(token, "{\"BRANCH\":value} with a branch of " + union.describe());
    }
    if (isNull) {
      out.writeIndex(index);
    } else {
      writeNamed(union, index, token, depth);
    }
  }

  private void writePlainUnion(AvroType union, int token, int depth) throws IOException {
    int named = namedBranch(union, token);
    if (named != NO_BRANCH && !mayBeBare(union, named, token)) {
      writeNamed(union, named, token, depth);
    } else if (lenient && json.kind(token) < JsonTape.ARRAY) {
      int index = scalarBranch(union, token, depth);
      out.writeIndex(index);
      if (union.children[index].kind != Schema.Type.NULL) {
        write(union.children[index], token, depth);
      }
    } else if (named != NO_BRANCH || (json.kind(token) & union.contestedKinds) != 0) {
      writeContested(union, named, token, depth);
    } else {
      int index = firstCandidate(union, token, json.kind(token));
      out.writeIndex(index);
      write(union.children[index], token, depth);
    }
  }

  /** Returns false if an object that is named like a branch is no bare value, as far as that needs no dry run. */
  private boolean mayBeBare(AvroType union, int named, int token) {
    if ((union.jsonKinds & JsonTape.OBJECT) == 0) {
      return false;
    }
    AvroType bare = union.children[firstCandidate(union, token, JsonTape.OBJECT)];
    return !union.isOptional() || bare.kind == Schema.Type.MAP || bare.indexes.containsKey(union.children[named].name);
  }

  private int scalarBranch(AvroType union, int token, int depth) {
    if (union.emptyIsNull && json.kind(token) == JsonTape.STRING && json.length(token) == 0) {
      return firstCandidate(union, token, JsonTape.NULL);
    }
    int kind = union.takesStrings ? json.kind(token) : scalars.spelledKind(token);
    if ((kind & union.contestedKinds) == 0) {
      return firstCandidate(union, token, kind);
    }
    budget.spend(union.children.length);
    return new ScalarBranches(json, scalars).select(union, token, kind, branch -> failure(branch, token, depth));
  }

  /** Writes a value whose branch only dry runs can determine. A branch that fits strictly takes precedence. */
  private void writeContested(AvroType union, int named, int token, int depth) throws IOException {
    boolean wasLenient = lenient;
    lenient = false;
    Selection selection;
    try {
      selection = select(union, named, token, depth);
    } catch (InvalidPayloadException e) {
      if (!wasLenient || e.isLimit()) {
        throw e;
      }
      lenient = true;
      selection = select(union, named, token, depth);
    }
    // Repeating a dry run at each level would take exponential time.
    if (!dryRun) {
      out.writeIndex(selection.branch());
      write(union.children[selection.branch()], selection.token(), depth);
    }
    lenient = wasLenient;
  }

  /** @param named the branch whose name the object's only member has, or {@link #NO_BRANCH} */
  private Selection select(AvroType union, int named, int token, int depth) {
    if (named == NO_BRANCH) {
      return new Selection(onlyFittingBranch(union, token, depth), token);
    }
    if (union.isOptional()) {
      int bare = firstCandidate(union, token, JsonTape.OBJECT);
      if (failure(union.children[bare], token, depth) == null) {
        return new Selection(bare, token);
      }
    }
    InvalidPayloadException failure = failure(union.children[named], onlyValue(token), depth);
    if (failure == null) {
      return new Selection(named, onlyValue(token));
    }
    if (union.isOptional()) {
      throw failure.within(json.text(json.first(token)));
    }
    try {
      return new Selection(onlyFittingBranch(union, token, depth), token);
    } catch (InvalidPayloadException e) {
      throw e.isLimit() ? e : failure.within(json.text(json.first(token)));
    }
  }

  private void writeNamed(AvroType union, int index, int token, int depth) throws IOException {
    out.writeIndex(index);
    try {
      write(union.children[index], onlyValue(token), depth);
    } catch (InvalidPayloadException e) {
      throw e.within(json.text(json.first(token)));
    }
  }

  private int namedBranch(AvroType union, int token) {
    return json.kind(token) == JsonTape.OBJECT && json.size(token) == 1
        ? union.indexes.getOrDefault(json.text(json.first(token)), NO_BRANCH)
        : NO_BRANCH;
  }

  private int onlyValue(int object) {
    return json.next(json.first(object));
  }

  private boolean hasKindOf(AvroType branch, int token) {
    return (branch.jsonKinds & json.kind(token)) != 0;
  }

  private int firstCandidate(AvroType union, int token, int kind) {
    if (union.children.length > 8) {
      budget.spend(union.children.length / 8);
    }
    for (int i = 0; i < union.children.length; i++) {
      if ((union.children[i].jsonKinds & kind) != 0) {
        return i;
      }
    }
    throw json.mismatch(token, "one of " + union.describe());
  }

  private int onlyFittingBranch(AvroType union, int token, int depth) {
    budget.spend(union.children.length);
    int found = NO_BRANCH;
    InvalidPayloadException closest = null;
    for (int i = 0; i < union.children.length; i++) {
      if (!hasKindOf(union.children[i], token)) {
        continue;
      }
      InvalidPayloadException failure = failure(union.children[i], token, depth);
      if (failure == null && found != NO_BRANCH) {
        String first = JsonStrings.excerpt(union.children[found].name);
        throw new InvalidPayloadException("", "the value fits the branches " + first + " and "
            + JsonStrings.excerpt(union.children[i].name) + "; select one, as in {" + first + ":value}");
      }
      if (failure == null) {
        found = i;
      } else if (closest == null || isCloser(failure, closest)) {
        closest = failure;
      }
    }
    if (found == NO_BRANCH) {
      throw closest != null ? closest : json.mismatch(token, "one of " + union.describe());
    }
    return found;
  }

  /** Guesses the intended branch: its error is deeper, or concerns a value instead of a field that it lacks. */
  private static boolean isCloser(InvalidPayloadException failure, InvalidPayloadException other) {
    return failure.depth() != other.depth() ? failure.depth() > other.depth()
        : other.getMessage().endsWith("no such field") && !failure.getMessage().endsWith("no such field");
  }

  /** Returns why a value does not fit a type, or null if it fits. An exceeded limit is thrown instead. */
  private @Nullable InvalidPayloadException failure(AvroType type, int token, int depth) {
    Encoder previousOut = out;
    boolean previousDryRun = dryRun;
    int previousFieldCount = fieldCount;
    discarding = discarding != null ? discarding
        : EncoderFactory.get().directBinaryEncoder(OutputStream.nullOutputStream(), null);
    out = discarding;
    dryRun = true;
    try {
      write(type, token, depth);
      return null;
    } catch (InvalidPayloadException e) {
      if (e.isLimit()) {
        throw e;
      }
      budget.spend(FAILED_TRIAL_STEPS);
      return e;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      out = previousOut;
      dryRun = previousDryRun;
      fieldCount = previousFieldCount;
    }
  }
}
