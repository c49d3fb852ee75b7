/* Reads what packing.rs wrote. */

/** @import { Head } from "./types.js" */

/** @param {string} text */
export async function unpack(text) {
  const binary = atob(text);
  const packed = new Uint8Array(binary.length);
  for (let at = 0; at < packed.length; at++) packed[at] = binary.charCodeAt(at);
  const { readable, writable } = new DecompressionStream("deflate");
  const writer = writable.getWriter();
  const [buffer] = await Promise.all([
    new Response(readable).arrayBuffer(),
    writer.write(packed),
    writer.close(),
  ]);
  const bytes = new Uint8Array(buffer);
  const end = bytes.indexOf(10);
  // An episode has no cluster.
  const none = { faults: [], events: [], replicas: [], processes: [], logs: [], gaps: [] };
  const fields = JSON.parse(new TextDecoder().decode(bytes.subarray(0, end)));
  /** @type {Head} */
  const head = { hasClock: false, failures: [], ...none, ...fields };
  return { head, columns: new Columns(bytes, end + 1) };
}

export class Columns {
  /** @param {Uint8Array} bytes @param {number} at */
  constructor(bytes, at) {
    this.bytes = bytes;
    this.at = at;
  }

  number() {
    let byte = this.bytes[this.at++];
    const isNegative = byte & 1;
    let size = (byte & 127) >> 1;
    for (let scale = 64; byte > 127; scale *= 128) {
      byte = this.bytes[this.at++];
      size += (byte & 127) * scale;
    }
    return isNegative ? -size - 1 : size;
  }

  /** The next column. @param {{delta?: boolean, wide?: boolean}} form */
  next({ delta = false, wide = false } = {}) {
    const column = new (wide ? Float64Array : Int32Array)(this.number());
    // Differences are summed apart from the first number, which may be too large to be exact.
    for (let at = 0, sum = 0; at < column.length; at++) {
      column[at] = delta && at > 0 ? column[0] + (sum += this.number()) : this.number();
    }
    return column;
  }
}
