package io.ottla.cli.backup;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.formats.json.JsonFailure;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.databind.JsonNode;

/**
 * The directory layout of a backup: one file of records per topic, and {@code cluster.json} for everything else. Only
 * the owner can read the files. {@code cluster.json} is written last, so a directory without it is not a complete
 * backup.
 */
record BackupDirectory(Path path) {
  static final int FORMAT = 2;
  /** An older format with a subset of the fields. */
  private static final int OLDEST_FORMAT = 1;
  private static final int BUFFER_BYTES = 1 << 16;
  private static final FileAttribute<?> FOR_OWNER_ONLY = PosixFilePermissions
      .asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  /** Creates the directory for a new backup. The directory must be empty or not exist. */
  static BackupDirectory create(Path path) throws IOException {
    Files.createDirectories(path);
    try (Stream<Path> files = Files.list(path)) {
      if (files.findAny().isPresent()) {
        throw new CommandFailure(ExitCode.CONFLICT, path + " is not empty", "specify an empty or new directory for "
            + "the backup");
      }
    }
    Files.createDirectory(path.resolve("topics"));
    return new BackupDirectory(path);
  }

  private Path clusterFile() {
    return path.resolve("cluster.json");
  }

  private Path recordsFile(String topic) {
    return path.resolve("topics").resolve(topic + ".ndjson.gz");
  }

  /** Adds a gzip member to a topic's file, which is created if it does not exist. */
  OutputStream appendRecords(String topic) throws IOException {
    OutputStream file = Channels.newOutputStream(Files.newByteChannel(recordsFile(topic),
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND), FOR_OWNER_ONLY));
    return new BufferedOutputStream(new FastGzip(file), BUFFER_BYTES);
  }

  /** The default compression level would take most of a backup's time. */
  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream out) throws IOException {
      super(out, BUFFER_BYTES);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }

  InputStream readRecords(String topic) throws IOException {
    return new GZIPInputStream(Files.newInputStream(recordsFile(topic)), BUFFER_BYTES);
  }

  void removeRecords(String topic) throws IOException {
    Files.deleteIfExists(recordsFile(topic));
  }

  /** Completes the backup by writing {@code cluster.json}. All files are flushed to disk before this method returns. */
  void complete(JsonNode cluster) throws IOException {
    try (Stream<Path> files = Files.list(path.resolve("topics"))) {
      for (Path file : files.toList()) {
        flush(file);
      }
    }
    Path draft = Files.createFile(path.resolve("cluster.json.tmp"), FOR_OWNER_ONLY);
    try (Writer out = Files.newBufferedWriter(draft)) {
      Json.mapper().writerWithDefaultPrettyPrinter().without(StreamWriteFeature.AUTO_CLOSE_TARGET)
          .writeValue(out, cluster);
      out.write('\n');
    } catch (JacksonException e) {
      throw JsonFailure.checked(e);
    }
    flush(draft);
    flush(path.resolve("topics"));
    Files.move(draft, clusterFile(), StandardCopyOption.ATOMIC_MOVE);
    flush(path);
  }

  private static void flush(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Reads and validates {@code cluster.json}, which contains everything except the records. */
  JsonNode cluster() throws IOException {
    if (!Files.isRegularFile(clusterFile())) {
      throw new CommandFailure(ExitCode.NOT_FOUND, path + " does not contain a complete backup",
          "create a backup with `ottla backup`");
    }
    JsonNode cluster;
    try {
      cluster = Json.mapper().readTree(clusterFile().toFile());
    } catch (JacksonException e) {
      throw JsonFailure.checked(e);
    }
    int format = StoredFormat.number(cluster, clusterFile().toString());
    if (format < OLDEST_FORMAT || format > FORMAT) {
      throw new CommandFailure(ExitCode.FAILED, clusterFile() + " has format " + format + ", but this version "
          + "supports only the formats " + OLDEST_FORMAT + " and " + FORMAT,
          "restore it with the version that wrote it, or a newer one");
    }
    StoredFormat.requireBackup(cluster, clusterFile().toString());
    return cluster;
  }
}
