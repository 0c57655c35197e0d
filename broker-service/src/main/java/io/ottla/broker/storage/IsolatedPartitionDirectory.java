package io.ottla.broker.storage;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.common.disk.DirectoryIo;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One replica's directory in an {@link IsolatedLogDirectory}. */
final class IsolatedPartitionDirectory implements PartitionDirectory {
  private final PartitionDirectory disk;
  private final DirectoryIo io;

  IsolatedPartitionDirectory(PartitionDirectory disk, DirectoryIo io) {
    this.disk = disk;
    this.io = io;
  }

  @Override
  public PartitionMetadata metadata() {
    return disk.metadata();
  }

  @Override
  public List<String> list() throws IOException {
    return io.read(disk::list);
  }

  @Override
  public SegmentFile open(String name) throws IOException {
    return new IsolatedSegmentFile(io.call(() -> disk.open(name)), io);
  }

  @Override
  public void delete(String name) throws IOException {
    io.run(() -> disk.delete(name));
  }

  @Override
  public void force() throws IOException {
    io.run(disk::force);
  }

  @Override
  public byte @Nullable [] readCheckpoint(String name) throws IOException {
    return io.<byte @Nullable []>read(() -> disk.readCheckpoint(name));
  }

  @Override
  public void writeCheckpoint(String name, byte[] content) throws IOException {
    io.run(() -> disk.writeCheckpoint(name, content));
  }

  @Override
  public void deleteCheckpoint(String name) throws IOException {
    io.run(() -> disk.deleteCheckpoint(name));
  }
}
