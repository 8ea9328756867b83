// Deflate and base64 encoding of the data embedded in a report or URL.

function fromBase64(text: string): Uint8Array<ArrayBuffer> {
  const native = Uint8Array as unknown as { fromBase64?: (t: string) => Uint8Array<ArrayBuffer> };
  if (native.fromBase64) return native.fromBase64(text);
  // Decode in chunks: one string for a long run would take hundreds of megabytes.
  const clean = text.trim();
  const piece = 1 << 20;
  const padding = clean.endsWith('==') ? 2 : clean.endsWith('=') ? 1 : 0;
  const bytes = new Uint8Array((clean.length / 4) * 3 - padding);
  for (let from = 0, at = 0; from < clean.length; from += piece) {
    const part = atob(clean.slice(from, from + piece));
    for (let i = 0; i < part.length; ++i) bytes[at++] = part.charCodeAt(i);
  }
  return bytes;
}

/** Rejects if `text` is corrupt or inflates to more than `max` bytes. */
export async function inflated(text: string, max = Infinity): Promise<ArrayBuffer> {
  let size = 0;
  const bounded = new TransformStream<Uint8Array, Uint8Array>({
    transform(part, out) {
      size += part.length;
      if (size > max) throw new RangeError('too large');
      out.enqueue(part);
    },
  });
  const packed = new Blob([fromBase64(text)]).stream();
  return new Response(
    packed.pipeThrough(new DecompressionStream('deflate')).pipeThrough(bounded),
  ).arrayBuffer();
}

/** Encodes a scenario as the "run=..." parameter of a playground URL. */
export async function asLink(scenario: string): Promise<string> {
  const stream = new Blob([scenario]).stream().pipeThrough(new CompressionStream('deflate'));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  const letters = Array.from(bytes, (byte) => String.fromCharCode(byte));
  return `run=${encodeURIComponent(btoa(letters.join('')))}`;
}
