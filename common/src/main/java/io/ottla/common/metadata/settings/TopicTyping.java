package io.ottla.common.metadata.settings;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings that bind a topic's keys and values to the schema registry. A topic is <em>typed</em> if either part is
 * validated. These settings have no cluster-wide default, which would also apply to internal topics, dead-letter topics
 * and topics with a JSON Schema.
 *
 * @param keyVersion the version that encodes keys in place of their subject's latest version, or null
 */
public record TopicTyping(Rule key, Rule value, @Nullable Integer keyVersion) {
  public static final String KEY_VERSION = "key.schema.version";
  private static final String VERSION_NUMBER = "[1-9][0-9]{0,8}";
  private static final Rule NO_RULE = new Rule(Validation.NONE, SubjectNameStrategy.TOPIC_NAME);
  /** The typing of a topic that has none of the settings. */
  public static final TopicTyping DEFAULT = new TopicTyping(NO_RULE, NO_RULE, null);
  private static final Set<String> NAMES = definitions().stream().map(ConfigKey::name).collect(Collectors.toSet());

  /** How much of a key or value the broker checks. */
  public enum Validation {
    NONE,
    /** The schema id belongs to a live version of the subject. */
    ID,
    /** The payload also decodes completely. */
    FULL
  }

  /** The settings for the keys or for the values. */
  public record Rule(Validation validation, SubjectNameStrategy strategy) {
    public boolean isTyped() {
      return validation != Validation.NONE;
    }
  }

  /** Parses the settings that are stored for a topic. A value that this version does not know counts as unset. */
  public static TopicTyping of(Map<String, String> own) {
    String version = own.getOrDefault(KEY_VERSION, "");
    TopicTyping typing = new TopicTyping(parse(own, RecordPart.KEY), parse(own, RecordPart.VALUE),
        version.matches(VERSION_NUMBER) ? Integer.valueOf(version) : null);
    return typing.equals(DEFAULT) ? DEFAULT : typing;
  }

  private static Rule parse(Map<String, String> own, RecordPart part) {
    Validation validation = switch (own.getOrDefault(validationSetting(part), "")) {
      case "full" -> Validation.FULL;
      case "id" -> Validation.ID;
      default -> Boolean.parseBoolean(own.get(confluentSetting(part))) ? Validation.ID : Validation.NONE;
    };
    String strategy = own.get(strategySetting(part));
    String strategyClass = own.get(confluentStrategySetting(part));
    // Tools write back the defaults that they have read, so an explicit default does not hide the other name.
    return new Rule(validation, otherStrategy(one -> one.name().equals(strategy))
        .or(() -> otherStrategy(one -> one.confluentClass().equals(strategyClass)))
        .orElse(SubjectNameStrategy.TOPIC_NAME));
  }

  private static Optional<SubjectNameStrategy> otherStrategy(Predicate<SubjectNameStrategy> named) {
    return Stream.of(SubjectNameStrategy.RECORD_NAME, SubjectNameStrategy.TOPIC_RECORD_NAME).filter(named).findFirst();
  }

  public Rule rule(RecordPart part) {
    return part == RecordPart.KEY ? key : value;
  }

  public boolean isTyped() {
    return key.isTyped() || value.isTyped();
  }

  /** Returns whether a topic setting is one of this class. */
  public static boolean isSetting(String name) {
    return NAMES.contains(name);
  }

  public static String validationSetting(RecordPart part) {
    return part.label() + ".schema.validation";
  }

  public static String strategySetting(RecordPart part) {
    return part.label() + ".subject.name.strategy";
  }

  private static String confluentSetting(RecordPart part) {
    return "confluent." + validationSetting(part);
  }

  private static String confluentStrategySetting(RecordPart part) {
    return "confluent." + strategySetting(part);
  }

  private static ConfigKey confluentStrategy(RecordPart part) {
    String name = confluentStrategySetting(part);
    return ConfigKey.choice(name, name, SubjectNameStrategy.TOPIC_NAME.confluentClass(),
        "Confluent's name, which applies if `" + strategySetting(part) + "` is `TOPIC_NAME`.",
        Arrays.stream(SubjectNameStrategy.values()).map(SubjectNameStrategy::confluentClass).toArray(String[]::new));
  }

  static List<ConfigKey> definitions() {
    ConfigKey version = ConfigKey.pattern(KEY_VERSION, KEY_VERSION, "latest", "latest|" + VERSION_NUMBER,
        "latest or a version number", "The version of their subject with which the broker encodes keys. With a number, "
            + "a new version does not change their bytes and partitions. If it is not set when `TOPIC-key` gets a new "
            + "version, the controller sets it to the previous one.");
    return Stream.concat(Arrays.stream(RecordPart.values()).flatMap(TopicTyping::definitions),
        Stream.of(version, confluentStrategy(RecordPart.KEY), confluentStrategy(RecordPart.VALUE))).toList();
  }

  private static Stream<ConfigKey> definitions(RecordPart part) {
    String label = part.label();
    return Stream.of(
        ConfigKey.choice(validationSetting(part), validationSetting(part), "none",
            "With `id`, each " + label + " needs the schema id of a live version of its subject. With `full`, it must "
                + "also decode completely. With either, the broker encodes and decodes JSON.",
            "none", "id", "full"),
        ConfigKey.choice(strategySetting(part), strategySetting(part), SubjectNameStrategy.TOPIC_NAME.name(),
            "The subject of a " + label + ": `TOPIC-" + label + "`, the record's full name, or `TOPIC-` and that name.",
            Arrays.stream(SubjectNameStrategy.values()).map(Enum::name).toArray(String[]::new)),
        ConfigKey.flag(confluentSetting(part), confluentSetting(part),
            "Confluent's name: `true` raises `" + validationSetting(part) + "` from `none` to `id`."));
  }
}
