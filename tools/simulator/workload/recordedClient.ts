/**
 * Replays a recorded test, and mutates it. A handler that validates its input rejects nearly all generated values, so
 * each mutation changes little, and keeps the relations between the messages:
 *
 *     open({ iban: "DE02…" })  pay({ iban: "DE02…", sum: 5 })   // recorded
 *     open({ iban: "DE89…" })  pay({ iban: "DE89…", sum: 0 })   // under the key of another test, with a boundary value
 *
 * A client makes one pass over the messages after another. The first pass of the first client is exact.
 */
import type { RecordedMessage, RecordedWorkload } from "../../../decorators/schema.ts";
import type { Choose } from "../../../runtime/index.ts";
import { decodeValue, idsIn } from "../../../runtime/recording/index.ts";
import { pick } from "./generateValue.ts";
import { type Leaf, leavesOf, mapLeaves } from "./leaves.ts";
import { BOUNDARY_NUMBERS, BOUNDARY_STRINGS } from "./scalars.ts";

/** The state of one pass. */
interface Pass {
  position: number;
  readonly waits: boolean;
  /** One operation in this many is not the next message as it was recorded. Zero stands for none. */
  readonly deviatesOneIn: number;
  /** The properties whose values are renamed. */
  readonly renamed: readonly string[];
  /** The value that this pass uses for each recorded one; see {@link nameOf}. */
  readonly values: Map<string, Leaf>;
  /** The values in the messages that the client has received since the pass began. */
  readonly received: (readonly [property: string, value: Leaf])[];
}

export interface RecordedOperation {
  readonly message: RecordedMessage;
  /** As it was recorded. */
  readonly exact: unknown;
  /** It may lack the handler's type, as after a change of a literal. */
  readonly mutated: unknown;
  readonly waits: boolean;
  /** Passes the ids that this run has drawn on to the later messages. */
  readonly onReply: (reply: unknown) => void;
}

/** Leaves room for an exact pass and a mutated one. */
export function operationsOfReplay({ messages }: RecordedWorkload): number {
  return 2 * messages.length + 2;
}

export class RecordedClient {
  #pass: Pass | undefined;

  /**
   * @param messages Those that this client's role may send.
   * @param known The values of each property in all recorded tests. They have passed the same validation.
   */
  constructor(
    private readonly messages: readonly RecordedMessage[],
    private readonly known: ReadonlyMap<string, readonly Leaf[]>,
  ) {}

  /** Returns undefined if the client is to generate this operation. */
  next(choose: Choose, self: string, isFirst: boolean): RecordedOperation | undefined {
    if (this.messages.length === 0) return undefined;
    if (this.#pass === undefined || this.#pass.position >= this.messages.length)
      this.#pass = this.#begin(isFirst && this.#pass === undefined ? () => 0 : choose, self);
    const pass = this.#pass;
    const deviates = pass.deviatesOneIn > 0 && choose(pass.deviatesOneIn) === 1;
    const deviation = deviates
      ? pick(choose, ["repeat", "other", "skip", "boundary", "generated"] as const)
      : undefined;
    if (deviation === "generated") return undefined;
    if (deviation === "skip") pass.position++;
    const position = deviation === "other" ? choose(this.messages.length) : pass.position;
    if (deviation === undefined || deviation === "skip") pass.position++;
    const message = this.messages[position % this.messages.length] as RecordedMessage;
    const exact = decodeValue(message.payload);
    const renamed = mapLeaves(exact, (value, property) => this.#rename(pass, value, property, choose));
    const onReply = (reply: unknown): void => {
      for (const [index, id] of idsIn(reply).entries()) {
        const recorded = message.ids[index];
        if (recorded !== undefined) pass.values.getOrInsert(nameOf(recorded, ""), id);
      }
    };
    const mutated = deviation === "boundary" ? withBoundaryValue(renamed, choose) : renamed;
    return { message, exact, mutated, waits: pass.waits, onReply };
  }

  receive(payload: unknown): void {
    this.#pass?.received.push(...leavesOf(payload));
  }

  /** Choosing 0 every time gives an exact pass. */
  #begin(choose: Choose, self: string): Pass {
    const senders = this.messages.flatMap(({ sender }) => (sender === undefined ? [] : [nameOf(sender, "")]));
    const properties = [...this.known.keys()];
    const renamings = [() => [], () => properties.filter(() => choose(2) === 1), () => [pick(choose, properties)]];
    return {
      position: 0,
      waits: choose(4) < 3,
      deviatesOneIn: pick(choose, [0, 6, 3]),
      renamed: pick(choose, renamings)(),
      // A handler may compare a property with the id of its sender.
      values: new Map(senders.slice(0, 1).map((sender) => [sender, self])),
      received: [],
    };
  }

  #rename(pass: Pass, value: Leaf, property: string, choose: Choose): Leaf {
    return pass.values.getOrInsertComputed(nameOf(value, property), () => {
      const drawn = findDrawn(pass, value, property);
      if (drawn !== undefined || !pass.renamed.includes(property)) return drawn ?? value;
      const others = (this.known.get(property) ?? []).filter((other) => other !== value);
      return others.length > 0 && choose(3) < 2 ? pick(choose, others) : variantOf(value, choose);
    });
  }
}

/** Lists the distinct values of each property. */
export function valuesByProperty(workloads: readonly RecordedWorkload[]): ReadonlyMap<string, readonly Leaf[]> {
  const leaves = workloads.flatMap(({ messages }) => messages).flatMap(({ payload }) => leavesOf(decodeValue(payload)));
  const groups = [...Map.groupBy(leaves, ([property]) => property)];
  return new Map(groups.map(([property, group]) => [property, [...new Set(group.map(([, value]) => value))]]));
}

/** Equal strings are the same key under any property, as `to` and `account` are. Equal numbers seldom are. */
function nameOf(value: Leaf, property: string): string {
  return JSON.stringify(typeof value === "string" ? [value] : [String(value), property]);
}

/** A shorter string is unlikely to have been drawn. */
const SHORTEST_ID = 8;

/**
 * Finds the id that a server has sent in place of a recorded one: a string of the same length that the client has not
 * used. The recording has the results of calls, but not the messages to their senders.
 */
function findDrawn({ received, values }: Pass, recorded: Leaf, property: string): Leaf | undefined {
  if (typeof recorded !== "string" || recorded.length < SHORTEST_ID) return undefined;
  const used = new Set(values.values());
  const alike = received.filter(([, id]) => typeof id === "string" && id.length === recorded.length && !used.has(id));
  if (alike.some(([, id]) => id === recorded)) return undefined;
  return (alike.find(([name]) => name === property) ?? alike[0])?.[1];
}

const ALPHABETS = ["0123456789", "abcdef", "ghijklmnopqrstuvwxyz", "ABCDEF", "GHIJKLMNOPQRSTUVWXYZ"];

/** Keeps the length and the kinds of characters. A change of two characters sometimes keeps a check digit right too. */
function variantOf(value: Leaf, choose: Choose): Leaf {
  if (typeof value === "number") return value + 1 + choose(3);
  const characters = Array.from(value);
  const positions = characters.flatMap((character, at) => (/[a-z\d]/i.test(character) ? [at] : []));
  for (const at of positions.slice(-1 - choose(2))) {
    const alphabet = ALPHABETS.find((letters) => letters.includes(characters[at] ?? "")) ?? "";
    characters[at] = alphabet.charAt(choose(alphabet.length));
  }
  return characters.join("");
}

function withBoundaryValue(payload: unknown, choose: Choose): unknown {
  let remaining = choose(Math.max(1, leavesOf(payload).length));
  return mapLeaves(payload, (value) =>
    remaining-- === 0 ? pick<Leaf>(choose, typeof value === "string" ? BOUNDARY_STRINGS : BOUNDARY_NUMBERS) : value,
  );
}
