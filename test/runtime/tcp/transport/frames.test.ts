import * as fc from "fast-check";
import { FrameError } from "../../../../runtime/batches/batchFormat.ts";
import { frameOf, FrameReader } from "../../../../runtime/tcp/transport/frames.ts";

/** Splits bytes into chunks, cycling through the given sizes. Without sizes, returns one chunk. */
function cut(bytes: Buffer, sizes: readonly number[]): Buffer[] {
  const pieces: Buffer[] = [];
  let position = 0;
  for (let i = 0; position < bytes.length; i++) {
    const size = sizes.length === 0 ? bytes.length : (sizes[i % sizes.length] ?? 1);
    pieces.push(bytes.subarray(position, position + size));
    position += size;
  }
  return pieces;
}

describe("frames", () => {
  it("round-trip however the stream is chunked", async () => {
    const bodies = fc.array(fc.uint8Array({ maxLength: 100 }), { maxLength: 20 });
    const sizes = fc.array(fc.integer({ min: 1, max: 40 }), { maxLength: 5 });
    await fc.assert(
      fc.property(bodies, sizes, (written, chunkSizes) => {
        const read: Uint8Array[] = [];
        const reader = new FrameReader(1024, ({ bytes }, start, end) => void read.push(bytes.subarray(start, end)));
        for (const piece of cut(Buffer.concat(written.map((body) => frameOf(body))), chunkSizes)) reader.push(piece);
        expect(read.map((body) => Uint8Array.from(body))).toEqual(written);
      }),
    );
  });

  it("are rejected for their size before the body arrives", () => {
    const reader = new FrameReader(100, () => undefined);
    expect(() => reader.push(Uint8Array.from([0, 0, 0, 101]))).toThrow(FrameError);
  });
});
