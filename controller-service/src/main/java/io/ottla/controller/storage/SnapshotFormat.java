package io.ottla.controller.storage;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.ottla.common.config.ConfigException;
import io.ottla.common.wire.WireJson;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.raft.SnapshotId;
import io.ottla.controller.raft.Voter;
import io.ottla.controller.raft.VoterSet;
import io.ottla.controller.storage.SnapshotFile.CorruptSnapshotException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the JSON header and footer lines of a snapshot file. The encoding is deterministic, so the same
 * snapshot has the same bytes on every node.
 */
final class SnapshotFormat {
  static final int VERSION = 1;
  /** The maximum header size, which is far more than any voter set needs. */
  static final int MAX_HEADER_BYTES = 64 * 1024;
  static final int MAX_FOOTER_BYTES = 256;

  private SnapshotFormat() {
  }

  /** The first line of a snapshot file, which identifies the snapshot. */
  record Header(String clusterId, SnapshotId id, VoterSet voters) {}

  /**
   * The last line of a snapshot file, which proves that the file is complete and intact.
   *
   * @param records the number of lines between the header and the footer
   * @param sha256 the hexadecimal digest of all bytes before the footer
   */
  record Footer(long records, String sha256) {}

  private record HeaderLine(int version, @Nullable String clusterId, long lastIndex, long lastTerm,
      @Nullable List<Member> voters) {}

  private record Member(int nodeId, @Nullable UUID directoryId, @Nullable String host, int port) {}

  private record FooterLine(long records, @JsonProperty("sha256") @Nullable String sha256) {}

  static byte[] header(String clusterId, SnapshotId id, VoterSet voters) {
    List<Member> members = new ArrayList<>();
    for (Voter voter : voters.voters()) {
      members.add(new Member(voter.key().nodeId(), voter.key().directoryId(), voter.host(), voter.port()));
    }
    return line(new HeaderLine(VERSION, clusterId, id.lastIndex(), id.lastTerm(), members));
  }

  static byte[] footer(Footer footer) {
    return line(new FooterLine(footer.records(), footer.sha256()));
  }

  private static byte[] line(Object value) {
    byte[] json = WireJson.write(value);
    byte[] line = Arrays.copyOf(json, json.length + 1);
    line[json.length] = '\n';
    return line;
  }

  /**
   * Parses the header line of a file whose digest has been verified.
   *
   * @param file the file's path, for use in messages
   * @throws ConfigException if a newer software version wrote the file; the file is not corrupt, but this version
   *     cannot interpret the rest of it
   */
  static Header readHeader(String file, byte[] line) throws CorruptSnapshotException {
    try {
      HeaderLine header = WireJson.read(line, HeaderLine.class);
      if (header.version() != VERSION) {
        throw new ConfigException(file + " has format version " + header.version() + ", but this software supports "
            + "version "
            + VERSION + " only; run the software version that wrote the file");
      }
      List<Voter> voters = new ArrayList<>();
      for (Member member : present(header.voters())) {
        voters.add(new Voter(new ReplicaKey(member.nodeId(), present(member.directoryId())), present(member.host()),
            member.port()));
      }
      return new Header(present(header.clusterId()), new SnapshotId(header.lastIndex(), header.lastTerm()),
          new VoterSet(voters));
    } catch (IOException | IllegalArgumentException e) {
      throw new CorruptSnapshotException("has an invalid header");
    }
  }

  static Footer readFooter(byte[] line) throws CorruptSnapshotException {
    try {
      FooterLine footer = WireJson.read(line, FooterLine.class);
      return new Footer(footer.records(), present(footer.sha256()));
    } catch (IOException | IllegalArgumentException e) {
      throw new CorruptSnapshotException("has no valid footer");
    }
  }

  private static <T> T present(@Nullable T value) {
    if (value == null) {
      throw new IllegalArgumentException("a field is missing");
    }
    return value;
  }
}
