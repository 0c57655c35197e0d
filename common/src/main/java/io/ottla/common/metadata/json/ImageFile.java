package io.ottla.common.metadata.json;

import io.ottla.common.metadata.CopyVersion;
import io.ottla.common.metadata.LostHistory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.json.StrictMapper.Typed;
import io.ottla.formats.json.JsonFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;

/**
 * A broker's stored copy of the metadata, from which {@code ottla quorum recover} can rebuild a controller. The file is
 * one header line, followed by an {@link ImageSnapshot}.
 *
 * @param checksum see {@link io.ottla.common.metadata.EntryId}
 */
public record ImageFile(String clusterId, MetadataImage image, @Nullable Integer checksum) {
  /** The name of the file in a broker's directory of partitions. */
  public static final String NAME = "metadata-image";
  /** The name of a file that a broker has kept when it joined a recovery, without the epoch at its end. */
  public static final String KEPT_PREFIX = NAME + ".before-recovery-";
  private static final String TYPE = "ImageFile";

  /** @param outdated whether the image has the mark of {@link LostHistory} */
  record Header(String clusterId, long index, long term, @Nullable Integer checksum, @Nullable Boolean outdated) {}

  /** The version of a file, and the checksum of its last entry. */
  public record Summary(CopyVersion version, @Nullable Integer checksum) {}

  /** Writes the file. Does not flush or close the stream. */
  public void write(OutputStream out) throws IOException {
    Header header = image.level() < MetadataLevel.RELEASE_0_5
        ? new Header(clusterId, image.index(), image.term(), null, null)
        : new Header(clusterId, image.index(), image.term(), checksum, LostHistory.isMarked(image) ? true : null);
    try (JsonGenerator generator = StrictMapper.MAPPER.createGenerator(out)) {
      StrictMapper.MAPPER.writeValue(generator, new Typed(TYPE, header));
      generator.writeRaw('\n');
      new SnapshotWriter(generator, image).write();
    } catch (JacksonException e) {
      throw JsonFailure.checked(e);
    }
  }

  /** Reads a file up to the end of the stream, and fails as {@link ImageSnapshot#read} does. */
  public static ImageFile read(InputStream in) throws IOException {
    try (TypedReader reader = new TypedReader(StrictMapper.MAPPER.createParser(in))) {
      Header header = header(reader);
      return new ImageFile(header.clusterId(), new SnapshotReader(reader, header.index(), header.term()).read(),
          header.checksum());
    } catch (JacksonException e) {
      throw JsonFailure.checked(e);
    }
  }

  public Summary summary() {
    return new Summary(CopyVersion.of(image), checksum);
  }

  /** Reads only the header, which is sufficient for the summary if the cluster has never been recovered. */
  public static Summary readUnrecoveredSummary(InputStream in) throws IOException {
    try (TypedReader reader = new TypedReader(StrictMapper.MAPPER.createParser(in))) {
      Header header = header(reader);
      CopyVersion.Position position = new CopyVersion.Position(0, header.term(), header.index());
      CopyVersion version = new CopyVersion(position, position);
      return new Summary(Boolean.TRUE.equals(header.outdated()) ? version.outdated() : version, header.checksum());
    } catch (JacksonException e) {
      throw JsonFailure.checked(e);
    }
  }

  private static Header header(TypedReader reader) {
    reader.nextToken();
    reader.require(reader.type().equals(TYPE), "the file does not start with the header of a metadata image");
    return reader.fields(Header.class);
  }
}
