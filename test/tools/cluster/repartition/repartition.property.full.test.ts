import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { readJournal } from "../../../../runtime/parts/durable/durability/readJournal.ts";
import { repartition } from "../../../../tools/cluster/repartition/repartition.ts";
import { deployLibrary, quickFiles, read, store, type Content } from "./library.ts";

const value = fc.oneof(
  fc.integer(),
  fc.string(),
  fc.constant(null),
  fc.bigInt({ min: -(2n ** 70n), max: 2n ** 70n }),
  fc.dictionary(fc.string(), fc.integer(), { noNullPrototype: true }),
  fc.array(fc.integer(), { maxLength: 3 }),
  fc.uint8Array({ maxLength: 5 }).map((bytes) => new Uint8Array(bytes)),
  fc.array(fc.string(), { maxLength: 3 }).map((members) => new Set(members)),
);
const text = fc.string({ maxLength: 6 });
const map = <K, V>(key: fc.Arbitrary<K>, content: fc.Arbitrary<V>): fc.Arbitrary<Map<K, V>> =>
  fc.array(fc.tuple(key, content), { maxLength: 12 }).map((entries) => new Map(entries));
const content: fc.Arbitrary<Content> = fc.record({
  lent: map(text, value),
  reserved: fc.array(text, { maxLength: 12 }).map((members) => new Set(members)),
  shelves: map(
    text,
    map(
      fc.integer({ min: -20, max: 20 }).map((n) => n + 0),
      value,
    ),
  ),
  byInitial: map(text, value),
  motto: value,
  rules: value,
  journal: fc.array(fc.integer(), { maxLength: 5 }),
});

async function move(data: string, partitions: number): Promise<void> {
  await repartition({ deployment: deployLibrary(partitions), data, files: quickFiles });
}

describe("repartitioning", () => {
  it("preserves every entry, adds none, and is reversible", async () => {
    const folder = mkdtempSync(join(tmpdir(), "riven-repartition-"));
    let runs = 0;
    const partitions = fc.integer({ min: 1, max: 9 });
    await fc.assert(
      fc.property(content, partitions, partitions, async (before, first, second) => {
        const data = join(folder, String(++runs));
        store(data, before);
        await move(data, first);
        const once = read(data, "east", first);
        await move(data, second);
        await move(data, first);
        expect(read(data, "east", first)).toEqual(once);
        await move(data, 1);
        const { journal, ...fields } = before;
        expect(read(data, "west", 1)).toEqual([new Map(Object.entries(fields))]);
        const address = { role: "Library", id: "west", component: "desk", partition: 0 };
        expect(readJournal(data, address, "ledger")).toEqual(journal);
        rmSync(data, { recursive: true });
      }),
      { numRuns: 30 },
    );
    rmSync(folder, { recursive: true });
  });
});
