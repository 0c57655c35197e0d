package io.ottla.broker.registry.format;

import io.ottla.common.memory.HeldMemory;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A growable, reusable byte array whose capacity is charged to a request's memory. A write fails with
 * {@link InvalidPayloadException} beyond the maximum size, and with BUSY if the broker has no free memory. Not
 * thread-safe.
 */
public final class PayloadOutput extends OutputStream {
  private static final byte[] EMPTY = {};
  private static final int INITIAL_CAPACITY = 256;

  private final HeldMemory memory;
  private final int maxBytes;
  private byte[] bytes = EMPTY;
  private int size;
  private @Nullable BitSet namedBranches;
  private int namedBranchesBytes;

  public PayloadOutput(HeldMemory memory, int maxBytes) {
    this.memory = memory;
    this.maxBytes = maxBytes;
  }

  @Override
  public void write(int value) {
    ensure(1);
    bytes[size++] = (byte) value;
  }

  @Override
  public void write(byte[] source) {
    write(source, 0, source.length);
  }

  @Override
  public void write(byte[] source, int offset, int length) {
    ensure(length);
    System.arraycopy(source, offset, bytes, size, length);
    size += length;
  }

  /** Appends the remaining bytes of a buffer, and leaves its position unchanged. */
  public void write(ByteBuffer source) {
    ensure(source.remaining());
    source.get(source.position(), bytes, size, source.remaining());
    size += source.remaining();
  }

  /** Appends a zigzag varint. */
  public void writeZigZag(long value) {
    long rest = (value << 1) ^ (value >> 63);
    for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
      write((int) (rest & 0x7F) | 0x80);
    }
    write((int) rest);
  }

  /** Inserts the start of a JSON object that names a union's branch, and moves the later bytes up. */
  public void insertBranchName(int index, byte[] source) {
    ensure(source.length);
    System.arraycopy(bytes, index, bytes, index + source.length, size - index);
    System.arraycopy(source, 0, bytes, index, source.length);
    size += source.length;
    int needed = 2 * (bytes.length / Byte.SIZE); // a BitSet grows by doubling
    if (needed > namedBranchesBytes) {
      memory.add((long) needed - namedBranchesBytes);
      namedBranchesBytes = needed;
    }
    BitSet starts = namedBranches != null ? namedBranches : new BitSet();
    for (int inner = starts.length() - 1; inner >= index; inner = starts.previousSetBit(inner - 1)) {
      starts.set(inner + source.length);
      starts.clear(inner);
    }
    starts.set(index);
    namedBranches = starts;
  }

  /**
   * Returns the index of each object that names a union's branch, or null if there is none. The JSON alone does not
   * distinguish such an object from a record or a map. The caller may keep the result after a {@link #reset}.
   */
  public @Nullable BitSet namedBranches() {
    return namedBranches;
  }

  private void ensure(int more) {
    if (more > bytes.length - size) {
      grow((long) size + more);
    }
  }

  private void grow(long needed) {
    if (needed > maxBytes) {
      throw InvalidPayloadException.limit("the converted data is larger than " + maxBytes + " bytes");
    }
    int previous = bytes.length;
    int capacity = (int) Math.min(maxBytes, Math.max(needed, Math.max(INITIAL_CAPACITY, 2L * previous)));
    memory.add(capacity);
    bytes = Arrays.copyOf(bytes, capacity);
    memory.add(-previous);
  }

  public int size() {
    return size;
  }

  public void truncate(int newSize) {
    size = Objects.checkIndex(newSize, size + 1);
    if (namedBranches != null) {
      namedBranches.clear(size, Integer.MAX_VALUE);
    }
  }

  public void reset() {
    size = 0;
    namedBranches = null;
  }

  /** Returns the backing array, which is valid up to {@link #size()}. A later write may replace it. */
  public byte[] array() {
    return bytes;
  }

  /** Returns a view of the bytes so far. */
  public ByteBuffer buffer() {
    return ByteBuffer.wrap(bytes, 0, size);
  }

  public byte[] toByteArray() {
    return Arrays.copyOf(bytes, size);
  }

  /** Empties this output and returns its memory. */
  public void release() {
    memory.add(-(long) bytes.length - namedBranchesBytes);
    bytes = EMPTY;
    namedBranchesBytes = 0;
    reset();
  }

  @Override
  public void close() {
    // A library may close the stream before the caller has read the bytes.
  }
}
