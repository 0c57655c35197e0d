// Conversions between base64, bytes and text. The API returns keys, values and header values in base64.

const ENCODE_STEP = 0x8000;

/** @param {string | null | undefined} base64 */
export function sizeOf(base64) {
  return base64 ? Math.floor((base64.length * 3) / 4) - (base64.endsWith('==') ? 2 : base64.endsWith('=') ? 1 : 0) : 0;
}

/**
 * Decodes at most `limit` bytes, in a time that does not depend on the remaining input.
 *
 * @param {string} base64
 */
export function fromBase64(base64, limit = Infinity) {
  const binary = atob(base64.slice(0, Math.ceil(limit / 3) * 4));
  const bytes = new Uint8Array(Math.min(limit, binary.length));
  for (let i = 0; i < bytes.length; i++) {
    bytes[i] = binary.charCodeAt(i);
  }
  return bytes;
}

/** @param {Uint8Array} bytes */
export function toBase64(bytes) {
  let binary = '';
  for (let i = 0; i < bytes.length; i += ENCODE_STEP) {
    binary += Reflect.apply(String.fromCharCode, null, bytes.subarray(i, i + ENCODE_STEP));
  }
  return btoa(binary);
}

/** @param {string} text */
export function textToBase64(text) {
  return toBase64(new TextEncoder().encode(text));
}

/**
 * Decodes UTF-8, and keeps a byte order mark. Returns null if the bytes are not valid UTF-8.
 *
 * @param {Uint8Array} bytes
 * @param {boolean} truncated whether the bytes may end inside a character
 */
export function decodeUtf8(bytes, truncated = false) {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes, { stream: truncated });
  } catch {
    return null;
  }
}

/**
 * Like {@link decodeUtf8}, but also returns null for control characters that indicate binary data, as in an integer.
 *
 * @param {Uint8Array} bytes
 */
export function readableText(bytes, truncated = false) {
  const isBinary = bytes.some((byte) => byte < 0x09 || (byte > 0x0d && byte < 0x20 && byte !== 0x1b));
  return isBinary ? null : decodeUtf8(bytes, truncated);
}

/** @param {Uint8Array} bytes */
export function hex(bytes) {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ');
}

/**
 * Returns lines of position, bytes in hexadecimal, and printable ASCII characters.
 *
 * @param {Uint8Array} bytes
 * @param {number} width the bytes per line
 */
export function hexDump(bytes, width) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += width) {
    const line = bytes.subarray(at, at + width);
    const ascii = String.fromCharCode(...line.map((byte) => (byte >= 0x20 && byte < 0x7f ? byte : 0x2e)));
    lines.push(`${at.toString(16).padStart(4, '0')}  ${hex(line).padEnd(width * 3)} ${ascii}`);
  }
  return lines.join('\n');
}
