package io.ottla.controller.control;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.EndSessions;
import io.ottla.common.security.EndedSessions;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import io.ottla.common.wire.admin.EndSessionsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Generates the records that end console sessions, and bounds their number. */
final class ConsoleSessionControl {
  /** The limit on the marks of single users. The users of access tokens have no record, so nothing else limits them. */
  static final int MAX_USERS = 10_000;

  private ConsoleSessionControl() {
  }

  static Decision<AlterTopicConfigsResponse> signOut(MetadataImage image, EndSessionsRequest request) {
    return image.security().endedSessions().includes(EndedSessions.keyOf(request.user()), request.signInIndex())
        ? Decision.accept(List.of(), new AlterTopicConfigsResponse(image.index()), image.index())
        : Decision.accept(end(image, Set.of(request.user())), new AlterTopicConfigsResponse(image.index() + 1),
            image.index());
  }

  /**
   * Returns the records for the next entry that end all sessions of these users. At the limit, one mark for all users
   * replaces the oldest marks. No session becomes valid again, but an even older one ends early.
   */
  static List<MetadataRecord> end(MetadataImage image, Set<String> users) {
    List<MetadataRecord> records = new ArrayList<>();
    EndedSessions ended = image.security().endedSessions();
    for (String user : users) {
      EndSessions end = new EndSessions(EndedSessions.keyOf(user), image.index() + 1);
      records.add(end);
      ended = ended.with(end.userKey(), end.notBefore());
    }
    int excess = ended.byUser().size() - MAX_USERS;
    if (excess > 0) {
      // Removing a batch spares the following sign-outs this sort.
      records.add(new EndSessions(null,
          ended.byUser().values().stream().sorted().skip(excess + MAX_USERS / 100).findFirst().orElseThrow()));
    }
    return records;
  }
}
