package io.ottla.broker.group;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.ottla.broker.group.GroupCall.AwaitAssignment;
import io.ottla.broker.group.GroupCall.AwaitChange;
import io.ottla.broker.group.GroupCall.BeginPoll;
import io.ottla.broker.group.GroupCall.Commit;
import io.ottla.broker.group.GroupCall.CommitDelivered;
import io.ottla.broker.group.GroupCall.CommitForGroup;
import io.ottla.broker.group.GroupCall.Committed;
import io.ottla.broker.group.GroupCall.Confirm;
import io.ottla.broker.group.GroupCall.CreateMember;
import io.ottla.broker.group.GroupCall.DeleteGroup;
import io.ottla.broker.group.GroupCall.DeleteMember;
import io.ottla.broker.group.GroupCall.DeleteOffsets;
import io.ottla.broker.group.GroupCall.Deliver;
import io.ottla.broker.group.GroupCall.DescribeGroup;
import io.ottla.broker.group.GroupCall.DescribeMember;
import io.ottla.broker.group.GroupCall.ListGroups;
import io.ottla.broker.group.GroupCall.Seek;
import io.ottla.broker.group.GroupCall.StartAt;
import io.ottla.broker.group.GroupCall.Subscribe;
import io.ottla.broker.group.core.Assignment;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.GroupDescription.MemberDescription;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Poll;
import io.ottla.broker.group.core.ShareMessages;
import io.ottla.broker.group.core.Subscription;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.wire.WireJson;
import io.ottla.formats.json.JsonFailure;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.node.POJONode;
import tools.jackson.databind.type.TypeFactory;

/** The JSON codec for coordinator requests and responses between brokers. Unknown fields are ignored. Thread-safe. */
public final class GroupCallJson {
  private static final ObjectMapper MAPPER = WireJson.mapper().rebuild().addMixIn(Subscription.class, Typed.class)
      .addMixIn(OffsetCommit.class, OptionalTopicId.class).build();
  /** A large response is in memory three times: in the serializer's buffers, their concatenation, and the frame. */
  private static final int COPIES = 3;

  private GroupCallJson() {
  }

  /** A Jackson mix-in with the type tags of subscriptions, which keeps JSON annotations out of the group package. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "to")
  @JsonSubTypes({@JsonSubTypes.Type(value = Subscription.None.class, name = "nothing"),
      @JsonSubTypes.Type(value = Subscription.Names.class, name = "names"),
      @JsonSubTypes.Type(value = Subscription.Pattern.class, name = "pattern"),
      @JsonSubTypes.Type(value = Subscription.Partitions.class, name = "partitions")})
  @JsonIgnoreProperties("shared")
  private interface Typed {}

  /** A Jackson mix-in that keeps the released form of an offset without a topic id. */
  private interface OptionalTopicId {
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @SuppressWarnings("unused") // Jackson reads the annotation
    UUID topicId();
  }

  public static JsonNode write(Object value) {
    return MAPPER.valueToTree(value);
  }

  /**
   * Returns a node that serializes the response without building a JSON tree. The buffers for the serialization are
   * charged to {@code memory} first.
   *
   * @throws io.ottla.common.error.OttlaException BUSY if the buffers do not fit into the memory budget
   */
  public static JsonNode writeLarge(Object response, HeldMemory memory) {
    long[] bytes = {0};
    MAPPER.writeValue(new OutputStream() {
      @Override
      public void write(int one) {
        bytes[0]++;
      }

      @Override
      public void write(byte[] some, int offset, int length) {
        bytes[0] += length;
      }
    }, response);
    memory.add(COPIES * bytes[0]);
    return new POJONode(new JacksonSerializable.Base() {
      @Override
      public void serialize(JsonGenerator json, SerializationContext provider) {
        MAPPER.writeValue(json, response);
      }

      @Override
      public void serializeWithType(JsonGenerator json, SerializationContext provider, TypeSerializer types) {
        serialize(json, provider);
      }
    });
  }

  public static GroupCall<?> readCall(JsonNode json) throws IOException {
    return read(json, MAPPER.constructType(GroupCall.class));
  }

  public static <A> A readResponse(GroupCall<A> call, JsonNode json) throws IOException {
    return read(json, responseType(call));
  }

  @SuppressWarnings("TypeParameterUnusedInFormals") // the callers pass the matching type
  private static <T> T read(JsonNode json, JavaType type) throws IOException {
    try {
      return MAPPER.treeToValue(json, type);
    } catch (JacksonException e) {
      throw JsonFailure.checked(e);
    }
  }

  private static JavaType responseType(GroupCall<?> call) {
    TypeFactory types = MAPPER.getTypeFactory();
    return switch (call) {
      case CreateMember _,Subscribe _,AwaitAssignment _,Seek _,StartAt _ -> types.constructType(Assignment.class);
      case BeginPoll _,AwaitChange _ -> types.constructType(Poll.class);
      case DescribeMember _ -> types.constructType(MemberDescription.class);
      case Deliver _ -> types.constructCollectionType(TreeSet.class, TopicIdPartition.class);
      case Committed _ -> types.constructCollectionType(List.class, OffsetCommit.class);
      case ListGroups _ -> types.constructCollectionType(List.class, GroupDescription.Summary.class);
      case DescribeGroup _ -> types.constructType(GroupDescription.class);
      case DeleteMember _,DeleteGroup _,DeleteOffsets _,Confirm _,Commit _,CommitDelivered _,CommitForGroup _ ->
          types.constructType(Boolean.class);
      case GroupCall.Rewind _,GroupCall.StageOffsets _,GroupCall.EndTransaction _ -> types.constructType(Boolean.class);
      case GroupCall.ShareSubscribers _ -> types.constructCollectionType(List.class, ShareMessages.Subscriber.class);
      case GroupCall.Local<?> _,GroupCall.StageKafkaOffsets _,GroupCall.ListShareGroups _ ->
          throw new IllegalArgumentException("a local operation has no JSON form");
    };
  }
}
