package io.ottla.common.metadata.json;

import static java.util.Objects.requireNonNullElse;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.ImageBuilder;
import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.json.ImageSnapshot.Footer;
import io.ottla.common.metadata.json.ImageSnapshot.Header;
import io.ottla.common.metadata.json.ImageSnapshot.PartitionLine;
import io.ottla.common.metadata.json.ImageSnapshot.TopicLine;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Reads one image in the format of {@link ImageSnapshot}. */
final class SnapshotReader {
  private final TypedReader in;
  private final Header expected;
  private final ImageBuilder image;
  private long lines;

  SnapshotReader(TypedReader in, long index, long term) {
    this.in = in;
    this.expected = new Header(index, term);
    this.image = new ImageBuilder(index, term);
  }

  MetadataImage read() throws IOException {
    try {
      in.require(nextLine().equals("Snapshot"), "the snapshot does not start with its header");
      Header header = in.fields(Header.class);
      in.require(header.equals(expected), "the snapshot has " + header + ", expected " + expected);
      for (String type = nextLine(); !type.equals("End"); type = nextLine()) {
        readLine(type);
      }
      Footer footer = in.fields(Footer.class);
      in.require(footer.lines() == lines - 1, "the snapshot has " + (lines - 1) + " lines, expected " + footer.lines());
      in.require(in.nextToken() == null, "data follows the end of the snapshot");
      return image.build(footer.digest());
    } catch (IllegalArgumentException e) {
      throw new IOException("line " + lines + " of the snapshot: " + e.getMessage(), e);
    }
  }

  private String nextLine() throws IOException {
    if (in.nextToken() == null) {
      throw new EOFException("the snapshot is truncated after " + lines + " lines");
    }
    lines++;
    return in.type();
  }

  private void readLine(String type) throws IOException {
    switch (type) {
      case "BrokerState" -> image.add(in.fields(BrokerRegistration.class));
      case "TopicState" -> {
        TopicLine topic = in.fields(TopicLine.class);
        image.beginTopic(topic.topicId(), topic.name(), topic.partitions());
      }
      case "PartitionState" -> add(in.fields(PartitionLine.class));
      case "ProducerIdsState" -> image.producerIds(in.fields(ImageSnapshot.ProducerIdsLine.class).nextProducerId());
      case RegistryLines.REGISTRY -> RegistryLines.add(in.fields(RegistryLines.RegistryLine.class), image);
      case RegistryLines.SCHEMA -> RegistryLines.add(in.fields(RegistryLines.SchemaLine.class), image);
      case RegistryLines.SUBJECT -> RegistryLines.add(in.fields(RegistryLines.SubjectLine.class), image);
      default -> image.add(RecordJson.read(type, in));
    }
  }

  private void add(PartitionLine line) throws IOException {
    image.add(line.partition(), in.state(new PartitionState(line.replicas(),
        requireNonNullElse(line.isr(), line.replicas()), requireNonNullElse(line.elr(), List.of()),
        requireNonNullElse(line.lastKnownLeader(), PartitionState.NO_LEADER),
        requireNonNullElse(line.adding(), List.of()), requireNonNullElse(line.removing(), List.of()), line.leader(),
        requireNonNullElse(line.leaderRecoveryState(), LeaderRecoveryState.RECOVERED), line.leaderEpoch(),
        line.partitionEpoch(), directories(line))));
  }

  private List<UUID> directories(PartitionLine line) throws IOException {
    List<Integer> numbers = line.directoryNumbers();
    in.require(numbers == null || (line.directories() == null && numbers.size() == line.replicas().size()),
        "the directory numbers do not match the replicas");
    if (line.directories() != null) {
      return line.directories();
    }
    List<UUID> directories = new ArrayList<>();
    for (int at = 0; at < line.replicas().size(); at++) {
      int number = numbers == null ? 0 : numbers.get(at);
      directories.add(number == ImageSnapshot.UNASSIGNED_DIRECTORY
          ? PartitionState.UNASSIGNED_DIRECTORY
          : image.directory(line.replicas().get(at), number));
    }
    return directories;
  }
}
