/** The calls of the benchmark. They depend only on their turn, so all contenders must give the same answers. */
import { createHash } from "node:crypto";
import type { Searcher } from "../../../samples/search/routes.ts";

/** Riven's hash and that of the shards both give each thread half of these names. */
export const WORKSPACES = Array.from({ length: 40 }, (_, index) => `customer-${String(index)}`);

type Operation = "add" | "search" | "fuzzy" | "lookUp";

function repeat(times: number, ...operations: readonly Operation[]): readonly Operation[] {
  return Array.from({ length: times }, () => operations).flat();
}

/** The calls of each workspace in one turn. */
const OPERATIONS = {
  fill: repeat(100, "add"),
  // V8 optimises the code that carries a call only after thousands of calls, so these are many and cheap.
  warmUp: repeat(300, "lookUp"),
  mix: repeat(4, "add", "search", "search", "fuzzy", "search"),
};
const WORDS = { vocabulary: 20_000, title: 5, text: 100, query: 2 };

type Call = (searcher: Searcher) => unknown;

export interface Turn {
  readonly number: number;
  readonly load: keyof typeof OPERATIONS;
}

export interface Outcome {
  /** The wall-clock time for each call. */
  readonly microseconds: number;
  /** The hash of all answers. */
  readonly digest: string;
}

/** Each workspace has one caller, which awaits every answer. The turn lasts until the last of them has finished. */
export async function takeTurn(searcher: Searcher, turn: Turn): Promise<Outcome> {
  const scripts = WORKSPACES.map((workspace) => scriptOf(workspace, turn));
  const begun = performance.now();
  const answers = await Promise.all(
    scripts.map(async (script) => {
      const own = [];
      for (const call of script) own.push(await call(searcher));
      return own;
    }),
  );
  const microseconds = ((performance.now() - begun) * 1000) / scripts.flat().length;
  return { microseconds, digest: createHash("sha256").update(JSON.stringify(answers)).digest("hex") };
}

function scriptOf(workspace: string, { number, load }: Turn): readonly Call[] {
  const random = randomFrom(`${workspace}/${String(number)}`);
  return OPERATIONS[load].map((operation, index): Call => {
    if (operation === "add") {
      const id = `${String(number)}-${String(index)}`;
      const document = { id, title: phrase(WORDS.title, random), text: phrase(WORDS.text, random) };
      return (searcher) => searcher.add(workspace, document);
    }
    const query = operation === "lookUp" ? rareWord(random) : phrase(WORDS.query, random);
    return (searcher) => searcher.search(workspace, query, operation === "fuzzy");
  });
}

function rareWord(random: () => number): string {
  return VOCABULARY[Math.floor(WORDS.vocabulary * random())] ?? "";
}

/** The frequency of a word is inverse to its rank, as in natural text. */
function phrase(length: number, random: () => number): string {
  return Array.from({ length }, () => VOCABULARY[Math.floor(WORDS.vocabulary ** random()) - 1]).join(" ");
}

function randomFrom(seed: string): () => number {
  let state = createHash("sha256").update(seed).digest().readUInt32LE();
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}

/** Invents words of three to ten letters. */
function inventWords(count: number): readonly string[] {
  const letters = "etaoinshrdlcumwfgypb";
  const random = randomFrom("vocabulary");
  const letter = (): string => letters.charAt(random() * letters.length);
  return Array.from({ length: count }, () => Array.from({ length: 3 + Math.floor(random() * 8) }, letter).join(""));
}

const VOCABULARY = inventWords(WORDS.vocabulary);
