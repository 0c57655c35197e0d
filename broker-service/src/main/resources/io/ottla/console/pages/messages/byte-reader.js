/** Reads big-endian binary data. Every method throws an Error if the data ends too early. */
export class ByteReader {
  #bytes;
  #at = 0;

  /** @param {Uint8Array} bytes */
  constructor(bytes) {
    this.#bytes = bytes;
  }

  get remaining() {
    return this.#bytes.length - this.#at;
  }

  /** @param {number | bigint} length */
  take(length) {
    if (length > this.remaining) {
      throw new Error('The data ends too early.');
    }
    return this.#bytes.subarray(this.#at, (this.#at += Number(length)));
  }

  /** @param {number} length in bytes */
  unsigned(length) {
    return this.take(length).reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
  }

  /** @param {number} length in bytes */
  signed(length) {
    return BigInt.asIntN(8 * length, this.unsigned(length));
  }

  /**
   * Returns a floating-point number as JSON, in which NaN and the infinities are strings.
   *
   * @param {number} length 4 or 8
   */
  float(length) {
    const view = new DataView(Uint8Array.from(this.take(length)).buffer);
    const value = length === 4 ? view.getFloat32(0) : view.getFloat64(0);
    const short = Number(value.toPrecision(7));
    return Number.isFinite(value) ? String(length === 4 && Math.fround(short) === value ? short : value) : `"${value}"`;
  }

  varint() {
    for (let value = 0n, shift = 0n; shift < 64n; shift += 7n) {
      const [byte] = this.take(1);
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) {
        return value;
      }
    }
    throw new Error('A varint has more than ten bytes.');
  }
}
