import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { FileLog } from "../../../../../runtime/parts/durable/storage/fileLog.ts";
import type { RecordKind } from "../../../../../runtime/parts/durable/storage/logRecord.ts";
import { StoredLog } from "../../../../../runtime/parts/durable/storage/storedLog.ts";
import { temporaryDirectory } from "../../../../../runtime/parts/durable/storage/temporaryDirectory.ts";
import { MemoryLog } from "./memoryLog.ts";

type Files = ReadonlyMap<string, Buffer>;

const root = temporaryDirectory("riven-log-");
afterAll(() => root.release());

const filesIn = (path: string): Files => new Map(readdirSync(path).map((one) => [one, readFileSync(join(path, one))]));
const numbersOf = (records: Iterable<Uint8Array>): unknown => Array.from(records, ([number]) => number);

function restore(path: string, files: Files): void {
  for (const name of readdirSync(path)) rmSync(join(path, name));
  for (const [name, bytes] of files) writeFileSync(join(path, name), bytes);
}

/** A draft that is complete, or that a crash has ended. */
const draft = fc
  .tuple(fc.array(fc.constantFrom<RecordKind>("piece", "changes"), { maxLength: 3 }), fc.boolean())
  .map(([middle, ends]): readonly RecordKind[] => ["first piece", ...middle, ends ? "last piece" : "piece", "changes"]);

it("recovers the last complete snapshot, and keeps the journals, after a crash at any step of any record", async () => {
  let runs = 0;
  const drafts = fc.array(draft, { minLength: 2, maxLength: 3 });
  await fc.assert(
    fc.property(
      drafts,
      fc.boolean(),
      fc.constantFrom(1, 1000),
      fc.nat(),
      async (all, keepEarlier, segmentBytes, tear) => {
        const [path, model] = [join(root.path, String(runs++)), new MemoryLog()];
        const expectRecovered = (files: Files): void => {
          restore(path, files);
          const stored = new StoredLog(path);
          expect(numbersOf(stored)).toEqual(numbersOf(model.recover()));
          if (!keepEarlier) return;
          const changes = [...stored.earlier(), ...stored].filter(([at = 0]) => model.entries[at]?.[0] === "changes");
          expect(numbersOf(changes)).toEqual(model.entries.flatMap(([kind], at) => (kind === "changes" ? [at] : [])));
        };
        for (const kinds of [["snapshot" as const], ...all]) {
          const live = `${path}-live`;
          const log = new FileLog(live, { segmentBytes, onFailure: (error) => expect(error).toBeUndefined() });
          await new FileLog(path, { onFailure: () => undefined }).close();
          expect(numbersOf(log.recover())).toEqual(numbersOf(model.recover()));
          let before = filesIn(live);
          for (const kind of kinds) {
            const record = Uint8Array.of(model.entries.length);
            log.piece(record, kind, { keepEarlier });
            await new Promise<void>((resolve) => log.sync(resolve));
            const name =
              readdirSync(live)
                .filter((one) => one.endsWith(".log"))
                .sort()
                .at(-1) ?? "";
            const [bytes, stable] = [readFileSync(join(live, name)), before.get(name)?.length ?? 0];
            expectRecovered(new Map(before).set(name, bytes.subarray(0, stable + (tear % (bytes.length - stable)))));
            model.piece(record, kind);
            expectRecovered((before = new Map(before).set(name, bytes)));
            expectRecovered((before = new Map(before).set("manifest.json", readFileSync(join(live, "manifest.json")))));
          }
          await log.close();
          expectRecovered(filesIn(live));
          if (kinds.includes("last piece")) expect(filesIn(live).has("000000000000001.log")).toBe(keepEarlier);
        }
      },
    ),
    { numRuns: 12 },
  );
});
