/** Compresses screenshots to 256-color PNG files, about a third of the original size. */
import { crc32, deflateSync } from 'node:zlib';

const COLOURS = 256;

/** @param {string} type @param {Uint8Array} data */
function chunk(type, data) {
  const body = Buffer.concat([Buffer.from(type), data]);
  const ends = Buffer.alloc(8);
  ends.writeUInt32BE(data.length, 0);
  ends.writeUInt32BE(crc32(body), 4);
  return Buffer.concat([ends.subarray(0, 4), body, ends.subarray(4)]);
}

/**
 * Encodes a PNG file.
 * @param {number} width
 * @param {Buffer} rows pixel rows, each preceded by a zero filter byte
 * @param {Buffer} [palette] RGB entries that the pixels index; without a palette, pixels are RGB triples
 */
export function png(width, rows, palette) {
  const header = Buffer.alloc(13);
  header.writeUInt32BE(width, 0);
  header.writeUInt32BE(rows.length / (1 + width * (palette ? 1 : 3)), 4);
  header.set([8, palette ? 3 : 2, 0, 0, 0], 8);
  return Buffer.concat([
    Buffer.from('\x89PNG\r\n\x1a\n', 'latin1'),
    chunk('IHDR', header),
    ...(palette ? [chunk('PLTE', palette)] : []),
    chunk('IDAT', deflateSync(rows, { level: 9 })),
    chunk('IEND', Buffer.alloc(0)),
  ]);
}

/** @param {import('playwright-core').Browser} browser used for decoding @param {Buffer} picture a PNG file of any kind */
export async function small(browser, picture) {
  const page = await browser.newPage();
  const { width, data } = await page.evaluate(
    async (url) => {
      const image = Object.assign(new Image(), { src: url });
      await image.decode();
      const canvas = new OffscreenCanvas(image.width, image.height);
      const context = /** @type {OffscreenCanvasRenderingContext2D} */ (canvas.getContext('2d'));
      context.drawImage(image, 0, 0);
      const pixels = context.getImageData(0, 0, image.width, image.height).data;
      const reader = new FileReader();
      const read = new Promise((resolve) => reader.addEventListener('load', resolve));
      reader.readAsDataURL(new Blob([pixels]));
      await read;
      return { width: image.width, data: String(reader.result).split(',')[1] };
    },
    `data:image/png;base64,${picture.toString('base64')}`,
  );
  await page.close();
  return reduced(width, Buffer.from(data, 'base64'));
}

/** @param {number} width @param {Buffer} pixels four bytes each */
function reduced(width, pixels) {
  /** @type {Map<number, number>} */
  const counts = new Map();
  for (let at = 0; at < pixels.length; at += 4) {
    const colour = pixels.readUIntBE(at, 3);
    counts.set(colour, (counts.get(colour) ?? 0) + 1);
  }
  const often = [...counts].sort((one, other) => other[1] - one[1]).map(([colour]) => colour);
  const kept = often.slice(0, COLOURS);
  const places = new Map(often.map((colour) => [colour, nearest(kept, colour)]));
  const rows = Buffer.alloc((pixels.length / 4 / width) * (width + 1));
  for (let pixel = 0; pixel < pixels.length / 4; pixel++) {
    rows[pixel + Math.floor(pixel / width) + 1] = places.get(pixels.readUIntBE(pixel * 4, 3)) ?? 0;
  }
  return png(width, rows, Buffer.from(kept.flatMap((colour) => [colour >> 16, (colour >> 8) & 255, colour & 255])));
}

/** Returns the index of the closest color. @param {number[]} colours @param {number} wanted */
function nearest(colours, wanted) {
  const away = (/** @type {number} */ colour) =>
    [16, 8, 0].reduce((sum, shift) => sum + (((colour >> shift) & 255) - ((wanted >> shift) & 255)) ** 2, 0);
  return colours.reduce((best, colour, place) => (away(colour) < away(colours[best]) ? place : best), 0);
}
