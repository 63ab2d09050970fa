import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { FileLog, type FileLogOptions } from "../../../../../runtime/parts/durable/storage/fileLog.ts";

const folders: string[] = [];
afterAll(() => {
  for (const folder of folders) rmSync(folder, { recursive: true });
});

function folder(): string {
  const created = mkdtempSync(join(tmpdir(), "riven-log-"));
  folders.push(created);
  return created;
}

function open(directory: string, options: Partial<FileLogOptions> = {}): FileLog {
  return new FileLog(directory, {
    onFailure: (error) => {
      throw error;
    },
    ...options,
  });
}

function segmentsIn(directory: string): string[] {
  return readdirSync(directory).filter((name) => name.endsWith(".log"));
}

/** Returns a function that restores the current manifest, as if the log had crashed before writing the next one. */
function manifestNow(directory: string): () => void {
  const file = join(directory, "manifest.json");
  const manifest = readFileSync(file);
  return () => {
    writeFileSync(file, manifest);
  };
}

function synced(log: FileLog): Promise<void> {
  return new Promise((resolve) => {
    log.sync(resolve);
  });
}

function bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

function texts(records: Iterable<Uint8Array>): readonly string[] {
  return Array.from(records, (record) => new TextDecoder().decode(record));
}

/** Opens the log in a directory, and returns its recovered records. */
async function recovered(directory: string): Promise<readonly string[]> {
  const log = open(directory);
  const records = texts(log.recover());
  await log.close();
  return records;
}

async function write(directory: string, ...records: readonly string[]): Promise<void> {
  const log = open(directory);
  log.recover();
  for (const record of records) log.append(bytes(record));
  await log.close();
}

describe("a log", () => {
  it("is empty at first", async () => {
    expect(await recovered(folder())).toEqual([]);
  });

  it("recovers the records of all incarnations in order", async () => {
    const directory = folder();
    await write(directory, "a", "", "b");
    await write(directory, "c");
    expect(await recovered(directory)).toEqual(["a", "", "b", "c"]);
  });

  it("starts a new segment when one is full", async () => {
    const directory = folder();
    const log = open(directory, { segmentBytes: 100 });
    log.recover();
    for (let i = 0; i < 20; i++) {
      log.append(bytes(`record ${String(i)}`));
      await synced(log);
    }
    await log.close();
    expect(segmentsIn(directory).length).toBeGreaterThan(3);
    expect(await recovered(directory)).toEqual(Array.from({ length: 20 }, (_, i) => `record ${String(i)}`));
  });

  it("recovers from the last snapshot, and removes earlier segments", async () => {
    const directory = folder();
    const log = open(directory);
    log.recover();
    log.append(bytes("a"));
    log.snapshot(bytes("A"), { keepEarlier: false });
    log.append(bytes("b"));
    await synced(log);
    log.snapshot(bytes("B"), { keepEarlier: false });
    log.append(bytes("c"));
    await log.close();
    expect(segmentsIn(directory)).toHaveLength(1);
    expect(await recovered(directory)).toEqual(["B", "c"]);
  });

  it("retains earlier segments with keepEarlier", async () => {
    const directory = folder();
    const log = open(directory);
    log.recover();
    log.append(bytes("a"));
    log.snapshot(bytes("A"), { keepEarlier: true });
    await log.close();
    expect(segmentsIn(directory)).toHaveLength(2);
    expect(await recovered(directory)).toEqual(["A"]);
  });

  it("covers pending records with one sync, and calls back in order", async () => {
    const log = open(folder());
    log.recover();
    const order: number[] = [];
    let last = Promise.resolve();
    for (let i = 0; i < 100; i++) {
      log.append(bytes(String(i)));
      last = new Promise((resolve) => {
        log.sync(() => {
          order.push(i);
          resolve();
        });
      });
    }
    expect(order).toEqual([]);
    await last;
    expect(order).toEqual(Array.from({ length: 100 }, (_, i) => i));
    expect(log.counters).toMatchObject({ records: 100, syncs: 1 });
    await log.close();
  });

  it("completes a sync that has nothing to write", async () => {
    const log = open(folder());
    log.recover();
    await synced(log);
    expect(log.counters.syncs).toBe(0);
    await log.close();
  });

  it("reports a failed write, and completes no further sync", async () => {
    const directory = folder();
    const failure = new Promise<Error>((resolve) => {
      const log = open(directory, { onFailure: resolve });
      log.recover();
      rmSync(directory, { recursive: true });
      log.append(bytes("a"));
      log.sync(() => {
        throw new Error("This sync did not happen.");
      });
    });
    expect((await failure).message).toMatch(/^The log in .* cannot be written: Error: ENOENT/);
    folders.pop();
  });

  it("starts afresh when a crash left an empty segment", async () => {
    const directory = folder();
    open(directory);
    const crash = manifestNow(directory);
    await write(directory, "a");
    crash();
    truncateSync(join(directory, segmentsIn(directory)[0] ?? ""), 0);
    await write(directory, "b");
    expect(await recovered(directory)).toEqual(["b"]);
  });

  it("refuses to recover when a segment is missing", async () => {
    const directory = folder();
    const log = open(directory, { segmentBytes: 1 });
    log.recover();
    for (const record of ["a", "b", "c"]) {
      log.append(bytes(record));
      await synced(log);
    }
    await log.close();
    const [first = "", second = ""] = segmentsIn(directory);
    rmSync(join(directory, second));
    expect(() => open(directory).recover()).toThrow(/02\.log is missing/);
    rmSync(join(directory, first));
    expect(() => open(directory).recover()).toThrow(/01\.log is missing/);
  });

  it("accounts for acknowledged records a second later, without a clean stop", async () => {
    jest.useFakeTimers({ doNotFake: ["nextTick", "queueMicrotask"] });
    const directory = folder();
    const log = open(directory);
    try {
      log.recover();
      for (const record of ["a", "b", "c"]) {
        log.append(bytes(record));
        await synced(log);
      }
      jest.advanceTimersByTime(1000);
    } finally {
      jest.useRealTimers();
    }
    const crash = manifestNow(directory);
    await log.close();
    crash();
    const path = join(directory, segmentsIn(directory)[0] ?? "");
    truncateSync(path, readFileSync(path).length - 1);
    expect(() => open(directory).recover()).toThrow(/record 3 was on stable storage/);
  });

  it("refuses an intact file of another log", async () => {
    const [directory, other] = [folder(), folder()];
    await write(directory, "a");
    await write(other, "b");
    const [name = ""] = segmentsIn(directory);
    writeFileSync(join(directory, name), readFileSync(join(other, name)));
    expect(() => open(directory).recover()).toThrow(/is not the file that the manifest lists/);
  });

  it("detects a missing last segment after a crash", async () => {
    const directory = folder();
    const log = open(directory, { segmentBytes: 1 });
    log.recover();
    for (const record of ["a", "b"]) {
      log.append(bytes(record));
      await synced(log);
    }
    const crash = manifestNow(directory);
    await log.close();
    crash();
    rmSync(join(directory, segmentsIn(directory).at(-1) ?? ""));
    expect(() => open(directory).recover()).toThrow(/02\.log is missing/);
  });
});

describe("a busy log", () => {
  const records = Array.from({ length: 12 }, (_, n) => String(n).padEnd(8000));
  const bytesIn = (directory: string): number => [...sizes(directory).values()].reduce((sum, size) => sum + size);

  async function busy(directory: string, options?: Partial<FileLogOptions>): Promise<FileLog> {
    const log = open(directory, options);
    log.recover();
    for (const record of records) {
      log.append(bytes(record));
      await synced(log);
    }
    return log;
  }

  /** Copies the files as a crash would leave them. */
  function crashed(directory: string): string {
    const copy = folder();
    cpSync(directory, copy, { recursive: true });
    return copy;
  }

  it("reserves space for further records, and returns it at a clean stop", async () => {
    const directory = folder();
    const log = await busy(directory);
    expect(bytesIn(directory)).toBeGreaterThan(200_000);
    await log.close();
    expect(bytesIn(directory)).toBeLessThan(100_000);
    expect(await recovered(directory)).toEqual(records);
  });

  it.each([undefined, 50_000])("continues after a crash, with segments of %s bytes", async (segmentBytes) => {
    const directory = folder();
    const log = await busy(directory, segmentBytes === undefined ? {} : { segmentBytes });
    const copy = crashed(directory);
    await log.close();
    await write(copy, "more");
    expect(await recovered(copy)).toEqual([...records, "more"]);
  });

  it("recovers the records before an unfinished snapshot", async () => {
    const directory = folder();
    const log = await busy(directory);
    log.piece(bytes("A"), "first piece", { keepEarlier: false });
    log.append(bytes("after"));
    await synced(log);
    const copy = crashed(directory);
    await log.close();
    expect(await recovered(copy)).toEqual([...records, "after"]);
  });
});

/** A history of batches, each synced before the next. */
interface History {
  readonly batches: readonly (readonly { readonly snapshot: boolean; readonly payload: Uint8Array }[])[];
  readonly segmentBytes: number;
  readonly keepEarlier: boolean;
}

const history: fc.Arbitrary<History> = fc.record({
  batches: fc.array(
    fc.array(
      fc.record({
        snapshot: fc.nat({ max: 7 }).map((n) => n === 0),
        payload: fc.uint8Array({ maxLength: 40 }),
      }),
      { minLength: 1, maxLength: 4 },
    ),
    { minLength: 1, maxLength: 5 },
  ),
  segmentBytes: fc.constantFrom(1, 60, 200, 1_000_000),
  keepEarlier: fc.boolean(),
});

/** Writes a history to a new log. */
async function play({ batches, segmentBytes, keepEarlier }: History): Promise<{
  readonly directory: string;
  /** The records that recovery returns once all batches are durable. */
  readonly all: readonly Uint8Array[];
  /** The number of records in the last batch. */
  readonly last: number;
  /** The sizes of the segments before the last batch was written. */
  readonly before: ReadonlyMap<string, number>;
  /** Unseals the log, as if it had crashed during the last batch. */
  readonly crash: () => void;
}> {
  const directory = folder();
  const log = open(directory, { segmentBytes });
  log.recover();
  let all: Uint8Array[] = [];
  let last = 0;
  let before = new Map<string, number>();
  let crash = manifestNow(directory);
  for (const batch of batches) {
    crash = manifestNow(directory);
    before = sizes(directory);
    last = batch.length;
    for (const { snapshot, payload } of batch) {
      if (snapshot) {
        log.snapshot(payload, { keepEarlier });
        all = [payload];
      } else {
        log.append(payload);
        all.push(payload);
      }
    }
    await synced(log);
  }
  await log.close();
  return { directory, all, last, before, crash };
}

function sizes(directory: string): Map<string, number> {
  // An open log removes superseded segments in the background, so a listed one may be gone.
  const sizeOf = (name: string): number => statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0;
  return new Map(segmentsIn(directory).map((name) => [name, sizeOf(name)]));
}

function isPrefix(prefix: readonly Uint8Array[], whole: readonly Uint8Array[]): boolean {
  return (
    prefix.length <= whole.length && prefix.every((record, i) => Buffer.compare(record, whole[i] ?? bytes("?")) === 0)
  );
}

describe("after a crash at any byte", () => {
  const withoutSnapshots = history.map((one) => ({
    ...one,
    batches: one.batches.map((batch) => batch.map((entry) => ({ ...entry, snapshot: false }))),
  }));

  it("recovery returns every synced record and a prefix of the others, and the log accepts more", async () => {
    await fc.assert(
      fc.property(
        withoutSnapshots,
        fc.nat(),
        fc.constantFrom<number | undefined>(undefined, 0, 0xa5),
        async (one, tear, garbage) => {
          const { directory, all, last, before, crash } = await play(one);
          crash();
          // The last batch was not synced, so any prefix of its bytes may survive, possibly followed by garbage.
          const name = [...sizes(directory)].sort().at(-1)?.[0] ?? "";
          const path = join(directory, name);
          const whole = readFileSync(path);
          const syncedBytes = before.get(name) ?? 0;
          const end = syncedBytes + (tear % (whole.length - syncedBytes + 1));
          truncateSync(path, end);
          if (garbage !== undefined)
            writeFileSync(path, Buffer.concat([whole.subarray(0, end), Buffer.alloc(whole.length - end, garbage)]));
          const log = open(directory);
          const records = [...log.recover()];
          expect(isPrefix(records, all)).toBe(true);
          expect(records.length).toBeGreaterThanOrEqual(all.length - last);
          log.append(bytes("more"));
          await log.close();
          expect(await recovered(directory)).toEqual([...texts(records), "more"]);
        },
      ),
      { numRuns: 60 },
    );
  });

  it("recovery ignores a torn snapshot", async () => {
    await fc.assert(
      fc.property(withoutSnapshots, fc.nat(), async (one, tear) => {
        const { directory, all } = await play(one);
        const log = open(directory);
        log.recover();
        const crash = manifestNow(directory);
        log.snapshot(bytes("a snapshot"), { keepEarlier: true });
        await log.close();
        crash();
        const path = join(directory, segmentsIn(directory).sort().at(-1) ?? "");
        truncateSync(path, tear % readFileSync(path).length);
        expect(await recovered(directory)).toEqual(texts(all));
        // The next snapshot needs the name of the torn segment.
        const next = open(directory);
        next.recover();
        next.snapshot(bytes("the next one"), { keepEarlier: false });
        await next.close();
        expect(await recovered(directory)).toEqual(["the next one"]);
      }),
      { numRuns: 30 },
    );
  });
});

describe("after any byte is corrupted", () => {
  it("recovery throws, or returns unaltered records and loses at most the last batch", async () => {
    await fc.assert(
      fc.property(history, fc.nat(), fc.nat(), fc.integer({ min: 1, max: 255 }), async (one, file, position, flip) => {
        const { directory, all, last, crash } = await play(one);
        if (!one.keepEarlier && !one.batches.at(-1)?.some(({ snapshot }) => snapshot)) crash();
        const files = [...sizes(directory).keys()].sort();
        const path = join(directory, files[file % files.length] ?? "");
        const content = readFileSync(path);
        const at = position % content.length;
        content[at] = (content[at] ?? 0) ^ flip;
        writeFileSync(path, content);
        let records: readonly Uint8Array[];
        try {
          const log = open(directory);
          records = [...log.recover()];
          await log.close();
        } catch (error) {
          expect(String(error)).toMatch(/DamagedLogError/);
          return;
        }
        // If a snapshot is corrupted, recovery may fall back to the retained earlier records.
        if (!one.keepEarlier) expect(isPrefix(records, all)).toBe(true);
        if (!one.batches.flat().some(({ snapshot }) => snapshot))
          expect(records.length).toBeGreaterThanOrEqual(all.length - last);
      }),
      { numRuns: 150 },
    );
  });
});

it("refuses a sealed log in which any byte is altered, or that is truncated anywhere", async () => {
  const directory = folder();
  await write(directory, "a", "b", "c");
  const path = join(directory, segmentsIn(directory)[0] ?? "");
  const whole = readFileSync(path);
  for (let at = 0; at < whole.length; at++) {
    for (const harmed of [whole.subarray(0, at), whole.map((byte, index) => (index === at ? byte ^ 1 : byte))]) {
      writeFileSync(path, harmed);
      expect(() => open(directory).recover()).toThrow(`${path} is damaged at byte `);
      expect(Buffer.compare(readFileSync(path), harmed)).toBe(0);
    }
  }
});
