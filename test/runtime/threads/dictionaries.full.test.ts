/** Passes records that are more or less than object literals to a hosted service. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { service, stop, type RunningService } from "riven/runtime";
import { temporaryDirectory } from "../../../runtime/parts/durable/storage/temporaryDirectory.ts";
import { headOf, RECORD, TAG, TAG_WITHOUT_PROTOTYPE } from "../../../runtime/wire/codec/heads.ts";
import { Words, type Counts } from "./words/words.ts";

const WORD = "constructor";
const bare = (prototype: object | null = null): Counts => Object.assign(Object.create(prototype) as object, { the: 1 });
const data = temporaryDirectory("riven-words-");
const ports = { index: () => ({ load: () => Promise.resolve(bare()) }) };
const start = (): Promise<RunningService<Words>> =>
  service(Words, { data: data.path, threads: 2, ports, log: () => undefined });
let words: RunningService<Words>;

beforeAll(async () => void (words = await start()), 120_000);
afterAll(() => stop(words).finally(() => data.release()));

it("keeps a missing prototype in an argument, also after the codec has generated code for the method", async () => {
  const put = (counts: Counts): Promise<string> => words.put("a", { counts }, WORD);
  expect(await put(bare())).toBe("undefined");
  expect(new Set(await Promise.all(Array.from({ length: 1000 }, () => put({ the: 1 }))))).toEqual(
    new Set(["function"]),
  );
  expect([await put(bare()), await put(bare(Object.create(null) as object))]).toEqual(["undefined", "undefined"]);
  expect([await words.find("a", WORD), await words.find("a", "the")]).toEqual(["undefined", "number"]);
});

it("keeps it in the replies of a handle and of a port", async () => {
  expect(await words.fetch("a", WORD, () => Promise.resolve(bare()))).toEqual(["undefined", "undefined"]);
});

it.each([
  ["is not enumerable", Object.defineProperty({ the: 1 }, "end", { value: 2 })],
  ["holds a Proxy", new Proxy({ the: 1 }, {})],
])("rejects an argument or a reply whose copy would lack data: %s", async (message, counts) => {
  await expect(words.put("a", { counts }, "end")).rejects.toThrow(message);
  await expect(words.fetch("a", "end", () => Promise.resolve(counts))).rejects.toThrow(message);
});

it("keeps a missing prototype in methods that span keys, and across a restart, but writes no tag to the log", async () => {
  expect(await words.share("b", "c", bare(), WORD)).toBe("undefined");
  await words.annotate(bare(), WORD);
  await stop(words);
  const files = readdirSync(data.path, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const stored = Buffer.concat(files.map(({ parentPath, name }) => readFileSync(join(parentPath, name))));
  const marked = Buffer.from([...headOf(TAG, TAG_WITHOUT_PROTOTYPE), ...headOf(RECORD, 1)]);
  expect([stored.includes("annotate"), stored.includes(marked)]).toEqual([true, false]);
  words = await start();
  const found = await Promise.all([words.noteOf("a"), ...["a", "b", "c"].map((book) => words.find(book, WORD))]);
  expect(found).toEqual(["undefined", "undefined", "undefined", "function"]);
});
