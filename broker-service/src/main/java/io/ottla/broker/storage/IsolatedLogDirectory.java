package io.ottla.broker.storage;

import io.ottla.broker.log.port.DiskSpace;
import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.NewPartition;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.id.TopicIdPartition;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A decorator that routes every file operation of a log directory through its {@link DirectoryIo}. No caller can then
 * block a carrier of virtual threads, and a hung operation shows as a stall of this directory. Thread-safe.
 */
public final class IsolatedLogDirectory implements LogDirectory {
  private final LogDirectory disk;
  private final DirectoryIo io;

  /** Wraps an open directory. */
  public IsolatedLogDirectory(LogDirectory disk, DirectoryIo io) {
    this.disk = disk;
    this.io = io;
  }

  @Override
  public UUID directoryId() {
    return disk.directoryId();
  }

  @Override
  public DiskSpace space() throws IOException {
    return io.read(disk::space);
  }

  @Override
  public Scan scan() throws IOException {
    Scan scan = io.call(disk::scan);
    return new Scan(isolate(scan.partitions()), scan.setAside());
  }

  @Override
  public List<PartitionDirectory> create(List<NewPartition> partitions) throws IOException {
    return isolate(io.call(() -> disk.create(partitions)));
  }

  @Override
  public void delete(Collection<TopicIdPartition> ids) throws IOException {
    io.run(() -> disk.delete(ids));
  }

  @Override
  public void setAside(TopicIdPartition id) throws IOException {
    io.run(() -> disk.setAside(id));
  }

  @Override
  public boolean isJournalRequired() throws IOException {
    return io.read(disk::isJournalRequired);
  }

  @Override
  public void setJournalRequired(boolean required) throws IOException {
    io.run(() -> disk.setJournalRequired(required));
  }

  @Override
  public boolean hasJournal(String name) throws IOException {
    return io.read(() -> disk.hasJournal(name));
  }

  @Override
  public JournalFile openJournal(String name) throws IOException {
    return new IsolatedJournalFile(io.call(() -> disk.openJournal(name)), io);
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
  public void writeOptionalCheckpoint(String name, byte[] content) throws IOException {
    io.run(() -> disk.writeOptionalCheckpoint(name, content));
  }

  @Override
  public void deleteCheckpoint(String name) throws IOException {
    io.run(() -> disk.deleteCheckpoint(name));
  }

  @Override
  public void close() throws IOException {
    io.run(disk::close);
  }

  private List<PartitionDirectory> isolate(List<PartitionDirectory> partitions) {
    return partitions.stream().<PartitionDirectory>map(one -> new IsolatedPartitionDirectory(one, io)).toList();
  }
}
