import { ByteWatch } from "../../../runtime/threads/byteWatch.ts";

it("reports a change at the first search, whatever the size, and only once", () => {
  const [watch, bytes] = [new ByteWatch(), new Float64Array(100_000)];
  watch.watch(bytes, "read");
  bytes[99_999] = 0.5;
  expect([watch.findChange(), watch.findChange()]).toEqual(["read", undefined]);
});

it("reports a later change after a number of searches that is linear in the bytes", () => {
  const watch = new ByteWatch();
  const arrays = Array.from({ length: 10 }, () => new Uint8Array(10_000));
  for (const [index, bytes] of arrays.entries()) watch.watch(bytes, String(index));
  expect(watch.findChange()).toBeUndefined();
  arrays[9]?.fill(1);
  expect(Array.from({ length: 100 }, () => watch.findChange() ?? []).flat()).toEqual(["9"]);
});

it("ignores the bytes beside a view, and a transfer", () => {
  const [watch, block, moved] = [new ByteWatch(), new Uint8Array(8), Uint8Array.of(1)];
  watch.watch(block.subarray(2, 4), "view");
  watch.watch(moved, "moved");
  block[4] = 1;
  moved.buffer.transfer();
  expect(watch.findChange()).toBeUndefined();
});
