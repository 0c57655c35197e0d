// The murmur2 hash of Kafka's default partitioner, which the broker also uses.

const SEED = 0x9747b28c;
const MULTIPLIER = 0x5bd1e995;

/**
 * Returns the partition to which the broker writes a record with this key.
 *
 * @param {Uint8Array} key
 * @param {number} partitions
 */
export function partitionOf(key, partitions) {
  let hash = SEED ^ key.length;
  for (let at = 0; at < key.length; at += 4) {
    const bytes = key.subarray(at, at + 4);
    const word = bytes.reduce((sum, byte, i) => sum | (byte << (8 * i)), 0);
    if (bytes.length === 4) {
      const mixed = Math.imul(word, MULTIPLIER);
      hash = Math.imul(hash, MULTIPLIER) ^ Math.imul(mixed ^ (mixed >>> 24), MULTIPLIER);
    } else {
      hash = Math.imul(hash ^ word, MULTIPLIER);
    }
  }
  hash = Math.imul(hash ^ (hash >>> 13), MULTIPLIER);
  return ((hash ^ (hash >>> 15)) & 0x7fffffff) % partitions;
}
