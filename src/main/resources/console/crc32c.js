/** CRC-32C (Castagnoli) for the x-amz-checksum-crc32c header, computed eight bytes at a time. */

const POLYNOMIAL = 0x82f63b78;

/** Lookup tables for the slicing-by-8 algorithm. Table n holds the CRC of each byte value followed by n zero bytes. */
const TABLES = Array.from({ length: 8 }, () => new Uint32Array(256));
for (let byte = 0; byte < 256; byte++) {
  let sum = byte;
  for (let bit = 0; bit < 8; bit++) {
    sum = sum & 1 ? (sum >>> 1) ^ POLYNOMIAL : sum >>> 1;
  }
  TABLES[0][byte] = sum;
}
for (let byte = 0; byte < 256; byte++) {
  for (let table = 1; table < 8; table++) {
    const before = TABLES[table - 1][byte];
    TABLES[table][byte] = (before >>> 8) ^ TABLES[0][before & 255];
  }
}
const [T0, T1, T2, T3, T4, T5, T6, T7] = TABLES;

/**
 * @param {Uint8Array} bytes
 * @param {number} [before] the checksum of the preceding bytes
 */
export function crc32c(bytes, before = 0) {
  let sum = ~before;
  let at = 0;
  for (const end = bytes.length - 7; at < end; at += 8) {
    sum ^= bytes[at] | (bytes[at + 1] << 8) | (bytes[at + 2] << 16) | (bytes[at + 3] << 24);
    sum =
      T7[sum & 255] ^
      T6[(sum >>> 8) & 255] ^
      T5[(sum >>> 16) & 255] ^
      T4[sum >>> 24] ^
      T3[bytes[at + 4]] ^
      T2[bytes[at + 5]] ^
      T1[bytes[at + 6]] ^
      T0[bytes[at + 7]];
  }
  for (; at < bytes.length; at++) {
    sum = (sum >>> 8) ^ T0[(sum ^ bytes[at]) & 255];
  }
  return ~sum >>> 0;
}

/** Encodes a checksum as S3 expects it: big-endian, in base64. @param {number} sum */
export function encoded(sum) {
  return btoa(String.fromCharCode(sum >>> 24, (sum >>> 16) & 255, (sum >>> 8) & 255, sum & 255));
}

/** @param {string} text */
export function checksumOf(text) {
  return encoded(crc32c(new TextEncoder().encode(text)));
}
