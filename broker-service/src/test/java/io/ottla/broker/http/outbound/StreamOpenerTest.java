package io.ottla.broker.http.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.BrokerChange;
import io.ottla.common.metadata.MetadataRecord.RegisterBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** To whom broker 1 opens streams, and when. */
final class StreamOpenerTest {
  private final List<String> opened = new ArrayList<>();
  private long ownEpoch = -1;
  private final StreamOpener opener = new StreamOpener(1, () -> ownEpoch, peer -> opened.add(peer.host()));
  private MetadataImage image = MetadataImage.EMPTY;

  private long apply(MetadataRecord record) {
    MetadataDelta delta = MetadataDelta.of(image, image.index() + 1, 1, List.of(record));
    opener.onDelta(delta);
    image = delta.image();
    return image.index();
  }

  /** Returns the broker's epoch. */
  private long register(int id) {
    return apply(new RegisterBroker(id, new UUID(image.index(), id), List.of(new UUID(2, id)),
        List.of(new Endpoint(Endpoint.INTERNAL, "host" + id, 19_000)), null, new TreeMap<>()));
  }

  private void enter(int id) {
    apply(BrokerChange.unfence(id, register(id)));
  }

  @Test
  void toAllInServiceWhenItEntersAndThenToEachThatDoes() {
    enter(2);
    long fenced = register(3);
    ownEpoch = register(1);
    assertThat(opened).isEmpty();
    apply(BrokerChange.unfence(1, ownEpoch));
    assertThat(opened).containsExactly("host2");
    apply(BrokerChange.unfence(3, fenced));
    apply(BrokerChange.fence(3, fenced));
    assertThat(opened).containsExactly("host2", "host3");
  }

  @Test
  void toNobodyWhileTheMetadataTellOfAnEarlierProcess() {
    ownEpoch = 100;
    enter(1);
    enter(2);
    assertThat(opened).isEmpty();
  }
}
