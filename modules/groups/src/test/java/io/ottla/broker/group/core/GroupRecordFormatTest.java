package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.coordinator.core.RecordReader.MalformedStateException;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.group.core.GroupEntry.Emptied;
import io.ottla.broker.group.core.GroupEntry.OfMember;
import io.ottla.broker.group.core.GroupEntry.OfOffset;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** These bytes are stored on disk, so any change to them requires a new format version. */
class GroupRecordFormatTest {
  private static final MemberState STATE = new MemberState(300, 7, true,
      new MemberSettings(true, new TreeMap<>(Map.of("format", "json"))), GroupFixture.names("a", "b"),
      new TreeSet<>(List.of(GroupFixture.id(1, 0), GroupFixture.id(1, 3), GroupFixture.id(2, 1))),
      new TreeMap<>(Map.of(GroupFixture.id(1, 3), new Position(5, 2))));

  private static void assertStored(GroupEntry entry, String key, @Nullable String value) {
    StateRecord record = GroupRecordFormat.write(entry);
    byte[] bytes = record.value();
    assertThat(HexFormat.of().formatHex(record.key())).isEqualTo(key);
    assertThat(bytes == null ? null : HexFormat.of().formatHex(bytes)).isEqualTo(value);
    assertThat(GroupRecordFormat.read(record)).isEqualTo(entry);
  }

  @Test
  void recordsHaveAFixedFormat() {
    assertStored(new Emptied("g", 300L), "010267", "01ad02");
    assertStored(new Emptied("g", null), "010267", null);
    assertStored(new OfOffset("g", GroupFixture.id(1, 2), new CommittedOffset(new Position(5, -1), "m", 9, false, 4)),
        "0302670000000000000000000000000000000103", "0106000a0005026d");
    assertStored(new OfOffset("g", GroupFixture.id(1, 2), null), "0302670000000000000000000000000000000103", null);
    assertStored(new OfMember("g", "c", STATE), "0202670263", "01ad020801010207666f726d6174056a736f6e02030261026203"
        + "0000000000000000000000000000000103" + "0103" + "00000000000000000000000000000002" + "0202"
        + "02" + "00000000000000000000000000000001" + "040603");
    assertStored(new OfMember("g", "c", null), "0202670263", null);
  }

  @Test
  void aPendingOffsetHasAFixedFormat() {
    GroupEntry.OfPending pending = new GroupEntry.OfPending("g", 300, GroupFixture.id(1, 2),
        new PendingOffset(2, 7, new CommittedOffset(new Position(5, -1), "m", 9, false, 4)));
    assertStored(pending, "050267ad020000000000000000000000000000000103", "01030806000a0005026d");
    assertStored(pending.tombstone(), "050267ad020000000000000000000000000000000103", null);
  }

  @Test
  void theRecordsOfKafkaMembersHaveAFixedFormat() {
    KafkaMember kafka = new KafkaMember(new MemberClient("c", "h", "i", null), 9, 4, "r", "", new TreeSet<>(),
        new KafkaMember.Classic(7, List.of(new ClassicMessages.Protocol("p", new Opaque(new byte[] {1}))),
            new Opaque(new byte[] {2}), true));
    assertStored(new OfMember("g", "c", MemberState.created(5, new MemberSettings(false, new TreeMap<>())).with(kafka)),
        "0202670263",
        "0206010000010101" + "01" + "0263026801026900" + "0a0502720101" + "0108" + "0202700201" + "020201");
    assertStored(new GroupEntry.OfKafkaGroup("g", KafkaGroupState.firstRebalance(2, "t").completing("p", "c")),
        "040267", "0101040200" + "027402700263");
    assertStored(new GroupEntry.OfKafkaGroup("g", null), "040267", null);
  }

  @Test
  void everySubscriptionSurvivesARoundTrip() {
    for (Subscription subscription : new Subscription[] {new Subscription.None(), GroupFixture.names("ä"),
        new Subscription.Pattern("a.*"), GroupFixture.partitions(GroupFixture.orders(300), GroupFixture.orders(0))}) {
      OfMember entry = new OfMember("g", "c", STATE.subscribed(subscription));
      assertThat(GroupRecordFormat.read(GroupRecordFormat.write(entry))).isEqualTo(entry);
    }
  }

  @Test
  void unknownVersionsAndTypesAreRejected() {
    assertThatExceptionOfType(MalformedStateException.class)
        .isThrownBy(() -> GroupRecordFormat.read(new StateRecord(new byte[] {1, 2, 'g'}, new byte[] {2, 1})));
    assertThatExceptionOfType(MalformedStateException.class)
        .isThrownBy(() -> GroupRecordFormat.read(new StateRecord(new byte[] {9, 2, 'g'}, null)));
  }

  @Test
  void aCorruptRecordIsParsedOrReportedAsMalformed() {
    Random random = new Random(3);
    StateRecord record = GroupRecordFormat.write(new OfMember("g", "c", STATE));
    byte[] value = record.value();
    assertThat(value).isNotNull();
    for (int run = 0; run < 20_000 && value != null; run++) {
      byte[] damaged = Arrays.copyOf(value, random.nextInt(value.length) + 1);
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      try {
        GroupRecordFormat.read(new StateRecord(record.key(), damaged));
      } catch (MalformedStateException expected) {
        // any other exception fails the test
      }
    }
  }
}
