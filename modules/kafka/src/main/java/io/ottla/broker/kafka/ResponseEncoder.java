package io.ottla.broker.kafka;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractResponse;

/** Encodes one response as a frame. Record batches are not copied: their buffers become parts of the frame. */
final class ResponseEncoder {
  private final ObjectSerializationCache cache = new ObjectSerializationCache();
  private final MessageSizeAccumulator size = new MessageSizeAccumulator();
  private final ResponseHeaderData header;
  private final AbstractResponse response;
  private final short version;

  /** Computes the frame's size. Afterwards, only fields of a fixed size may change, such as the throttle time. */
  ResponseEncoder(int correlationId, AbstractResponse response, short version) {
    this.header = new ResponseHeaderData().setCorrelationId(correlationId);
    this.response = response;
    this.version = version;
    header.addSize(size, cache, response.apiKey().responseHeaderVersion(version));
    response.data().addSize(size, cache, version);
  }

  int frameBytes() {
    return Integer.BYTES + size.totalSize();
  }

  /** Returns the memory that encoding and writing allocate. */
  long allocatedBytes() {
    int copied = Integer.BYTES + size.sizeExcludingZeroCopy();
    return copied + (copied == frameBytes() ? 0L : Math.min(frameBytes(), FrameWriter.STAGING_BYTES));
  }

  /** Appends the parts of the frame to the list. */
  void encode(List<ByteBuffer> parts) {
    Output output = new Output(ByteBuffer.allocate(Integer.BYTES + size.sizeExcludingZeroCopy()), parts);
    output.writeInt(size.totalSize());
    header.write(output, cache, response.apiKey().responseHeaderVersion(version));
    response.data().write(output, cache, version);
    output.endPart();
  }

  private static final class Output extends ByteBufferAccessor {
    private final List<ByteBuffer> parts;
    private int partStart;

    Output(ByteBuffer buffer, List<ByteBuffer> parts) {
      super(buffer);
      this.parts = parts;
    }

    @Override
    public void writeByteBuffer(ByteBuffer records) {
      if (records.hasRemaining()) {
        endPart();
        parts.add(records.duplicate());
      }
    }

    void endPart() {
      parts.add(buffer().slice(partStart, buffer().position() - partStart));
      partStart = buffer().position();
    }
  }
}
