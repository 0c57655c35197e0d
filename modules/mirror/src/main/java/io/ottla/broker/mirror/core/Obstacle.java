package io.ottla.broker.mirror.core;

import java.util.Locale;

/**
 * An entry in the report of a switch: something that prevents the switch, or that the switch leaves behind. It is sent
 * between brokers as JSON, so its names must not change.
 *
 * @param name the subject, which is unique within the kind
 * @param message the cause and the remedy
 */
public record Obstacle(Kind kind, String name, String message) {
  /** What an entry means for a promotion. */
  public enum Effect {
    BLOCKS,
    BLOCKS_UNTIL_ACCEPTED,
    LISTED
  }

  public enum Kind {
    /** The mirror is paused, or cannot complete its checks. The name is the mirror's. */
    MIRROR(Effect.BLOCKS),
    /** The state of a topic does not allow the switch. */
    STATE(Effect.BLOCKS),
    /** A partition, named TOPIC-NUMBER, is behind or has an error. */
    PARTITION(Effect.BLOCKS),
    /** A topic is still changing in the source. */
    WRITES(Effect.BLOCKS),
    /** A topic that the mirror's patterns match has no copy. */
    TOPIC(Effect.BLOCKS_UNTIL_ACCEPTED),
    /** A topic may lack tombstones. */
    TOMBSTONES(Effect.BLOCKS_UNTIL_ACCEPTED),
    /** A setting, named TOPIC/SETTING, is not copied and changes what its topic keeps or accepts. */
    SETTING(Effect.BLOCKS_UNTIL_ACCEPTED),
    /** The offsets of a group differ from the source's, or cannot be copied. */
    GROUP(Effect.BLOCKS_UNTIL_ACCEPTED),
    /** A share group has a position in the source. */
    SHARE_GROUP(Effect.BLOCKS_UNTIL_ACCEPTED),
    /** An open transaction holds back the copy of a partition, named TOPIC-NUMBER. */
    TRANSACTION(Effect.BLOCKS_UNTIL_ACCEPTED),
    /** The source returns no records for the last offsets of a partition, named TOPIC-NUMBER. */
    EMPTY_END(Effect.BLOCKS_UNTIL_ACCEPTED),
    /** Any other setting, named TOPIC/SETTING, that is not copied. */
    LOCAL_SETTING(Effect.LISTED),
    /** The source has records that a topic lacks after its switch. */
    RECORDS(Effect.LISTED);

    private final Effect effect;

    Kind(Effect effect) {
      this.effect = effect;
    }

    public Effect effect() {
      return effect;
    }

    /** Returns the kind's name in the API. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    public Obstacle of(String name, String message) {
      return new Obstacle(this, name, message);
    }
  }

  /** Returns KIND:NAME, by which the operator accepts the obstacle. */
  public String id() {
    return kind.label() + ":" + name;
  }

  public boolean ofSetting() {
    return kind == Kind.SETTING || kind == Kind.LOCAL_SETTING;
  }

  public boolean acceptable() {
    return kind.effect() == Effect.BLOCKS_UNTIL_ACCEPTED;
  }
}
