package io.ottla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.group.core.Assignment;
import io.ottla.broker.group.core.Assignment.Part;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.GroupDescription.MemberDescription;
import io.ottla.broker.group.core.MemberClient;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Poll;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.Subscription;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.formats.json.JsonDefaults;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The JSON of coordinator requests and responses, which brokers of different versions exchange. */
class GroupCallJsonTest {
  private static final ObjectMapper MAPPER = JsonDefaults.mapper().build();
  private static final TopicPartition ORDERS = new TopicPartition("orders", 1);
  private static final TopicIdPartition ID = new TopicIdPartition(new UUID(1, 2), 1);
  private static final Position AT = new Position(7, 3);
  private static final MemberSettings SETTINGS = new MemberSettings(true, new TreeMap<>(Map.of("format", "JSON")));
  private static final Assignment ASSIGNMENT = new Assignment(9, false,
      List.of(new Part(ID, "orders", AT), new Part(ID, "orders", null)));

  static Stream<GroupCall<?>> calls() {
    return Stream.of(new GroupCall.CreateMember("g", "m", SETTINGS), new GroupCall.DeleteMember("g", "m"),
        new GroupCall.DescribeMember("g", "m"), new GroupCall.Subscribe("g", "m", new Subscription.None()),
        new GroupCall.Subscribe("g", "m", new Subscription.Names(new TreeSet<>(List.of("a", "b")))),
        new GroupCall.Subscribe("g", "m", new Subscription.Pattern("a.*")),
        new GroupCall.Subscribe("g", "m", new Subscription.Partitions(new TreeSet<>(List.of(ORDERS)))),
        new GroupCall.AwaitAssignment("g", "m", 5), new GroupCall.BeginPoll("g", "m", 1L << 60, 7, 5, null),
        new GroupCall.BeginPoll("g", "m", 2, 7, 5, 1L << 60), new GroupCall.AwaitChange("g", "m", 1, 2, 3),
        new GroupCall.Deliver("g", "m", 1, List.of(new GroupCall.Read(ID, AT, AT))),
        new GroupCall.Confirm("g", "m", 1, true),
        new GroupCall.Seek("g", "m", List.of(new GroupCall.Target(ORDERS, AT))),
        new GroupCall.StartAt("g", "m", List.of(new GroupCall.Start(new Part(ID, "orders", null), AT))),
        new GroupCall.Commit("g", "m", List.of(new OffsetCommit(ORDERS, AT, "note"))),
        new GroupCall.Commit("g", "m", List.of(new OffsetCommit(ORDERS, AT, "", false, 5L))),
        new GroupCall.CommitDelivered("g", "m"),
        new GroupCall.CommitForGroup("g", List.of(new OffsetCommit(ORDERS, AT, ""))), new GroupCall.Committed("g"),
        new GroupCall.CommitForGroup("g", List.of(new OffsetCommit(ORDERS, AT, "", true))),
        new GroupCall.Committed("g", true), new GroupCall.DeleteOffsets("g", "orders"),
        new GroupCall.Rewind("g", "m"), new GroupCall.EndTransaction("g", 1L << 60, 3, true),
        new GroupCall.StageOffsets("g", "m", "t", new Producer(4, (short) 2),
            List.of(new OffsetCommit(ORDERS, AT, "", false, 5L)), "User:a"),
        new GroupCall.StageOffsets("g", null, "t", new Producer(4, (short) 2), List.of(), null),
        new GroupCall.ShareSubscribers("g", "orders"),
        new GroupCall.ListGroups(List.of(3, 4)), new GroupCall.DescribeGroup("g"), new GroupCall.DeleteGroup("g"));
  }

  private static JsonNode sent(JsonNode json) throws Exception {
    return MAPPER.readTree(MAPPER.writeValueAsBytes(json));
  }

  @ParameterizedTest
  @MethodSource("calls")
  void aRequestSurvivesARoundTrip(GroupCall<?> call) throws Exception {
    assertThat(GroupCallJson.readCall(sent(GroupCallJson.write(call)))).isEqualTo(call);
  }

  private static <A> void assertRoundTrip(GroupCall<A> call, A response) throws Exception {
    assertThat(GroupCallJson.readResponse(call, sent(GroupCallJson.write(response)))).isEqualTo(response);
    assertThat(sent(GroupCallJson.writeLarge(response, HeldMemory.unlimited())))
        .isEqualTo(sent(GroupCallJson.write(response)));
  }

  @Test
  void aResponseSurvivesARoundTrip() throws Exception {
    assertRoundTrip(new GroupCall.AwaitAssignment("g", "m", 5), ASSIGNMENT);
    assertRoundTrip(new GroupCall.BeginPoll("g", "m", 1L << 60, 7, 5, null), new Poll(1L << 40, ASSIGNMENT));
    assertRoundTrip(new GroupCall.DeleteMember("g", "m"), true);
    assertRoundTrip(new GroupCall.Deliver("g", "m", 1, List.of()), new TreeSet<>(List.of(ID)));
    assertRoundTrip(new GroupCall.Committed("g"), List.of(new OffsetCommit(ORDERS, AT, "note")));
    MemberDescription member = new MemberDescription("m", 9, false, SETTINGS, new Subscription.Pattern("a.*"),
        List.of(ORDERS), 12);
    GroupDescription group = new GroupDescription("g", GroupDescription.State.RECONCILING, List.of(member));
    assertRoundTrip(new GroupCall.DescribeMember("g", "m"), member);
    assertRoundTrip(new GroupCall.DescribeGroup("g"), group);
    assertRoundTrip(new GroupCall.ListGroups(List.of(1)), List.of(group.summary()));
  }

  @Test
  void theDescriptionOfKafkaMembersSurvivesARoundTripAndIsOptional() throws Exception {
    GroupCall.DescribeGroup call = new GroupCall.DescribeGroup("g");
    GroupDescription group = new GroupDescription("g", GroupDescription.State.STABLE,
        List.of(new MemberDescription("m", 9, false, SETTINGS, new Subscription.Names(new TreeSet<>()), List.of(ORDERS),
            12, new MemberClient("app", "/10.0.0.1", "one", null))),
        new GroupDescription.Protocol(GroupDescription.Phase.STABLE, "connect", "sessioned", false));

    assertRoundTrip(call, group);
    assertRoundTrip(new GroupCall.ListGroups(List.of(1)), List.of(group.summary()));
    assertThat(GroupCallJson.readResponse(call, MAPPER.readTree("{\"group\":\"g\",\"state\":\"EMPTY\","
        + "\"members\":[]}")))
        .isEqualTo(new GroupDescription("g", GroupDescription.State.EMPTY, List.of()));
  }

  /** Brokers of other versions depend on these names. */
  @Test
  void jsonNamesDoNotChange() {
    assertThat(GroupCallJson.write(new GroupCall.Subscribe("g", "m", new Subscription.Pattern("a.*")))).hasToString(
        "{\"call\":\"subscribe\",\"group\":\"g\",\"member\":\"m\",\"subscription\":{\"to\":\"pattern\","
            + "\"pattern\":\"a.*\"}}");
    assertThat(GroupCallJson.write(new Poll(4, new Assignment(9, true, List.of(new Part(ID, "orders", AT))))))
        .hasToString(
            "{\"id\":4,\"assignment\":{\"epoch\":9,\"complete\":true,\"parts\":[{\"id\":{\"topicId\":"
                + "\"00000000-0000-0001-0000-000000000002\",\"partition\":1},\"topic\":\"orders\","
                + "\"position\":{\"offset\":7,\"leaderEpoch\":3}}]},\"checksReceipt\":true}");
  }

  @Test
  void aLargeResponseIsRejectedIfItsJsonDoesNotFitTheBudget() {
    HeldMemory memory = new MemoryBudget(50_000).open(MemoryUse.FORWARDED_READ);
    assertThatExceptionOfType(OttlaException.class).isThrownBy(
        () -> GroupCallJson.writeLarge(List.of(new OffsetCommit(ORDERS, AT, "\1".repeat(4_096))), memory));
    assertThat(GroupCallJson.writeLarge(List.of(new OffsetCommit(ORDERS, AT, "x".repeat(4_096))), memory)).isNotNull();
  }
}
