/**
 * Runs the calls of a plain service that span keys. The caller sends such a call to every thread. Each computes its
 * *part* when the call reaches the head of its queue, and the first thread combines the parts and replies.
 *
 *     @Ask() top(): Score[] { return [...this.scores].sort(byScore).slice(0, 10); }
 *
 * No thread waits for another. The queues of all hold the same earlier calls, and the method is synchronous, so the parts
 * together are the state after exactly those calls.
 */
import type { KeyTerm } from "../../../decorators/keyTerm.ts";
import type { PlainRoute, ReadMember, SweepRoute } from "../../../decorators/plainService.ts";
import type { Packing, Wrapped } from "../../system/packing.ts";
import type { MemberOutcome, MemberOutcomes } from "../../system/packing/standIn.ts";
import { OutcomeUnknown } from "../../system/replies.ts";
import { decodeWritable } from "../../wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../wire/codec/payloadEncoder.ts";
import { limitedTo, type PayloadRules } from "../../wire/codec/payloadRules.ts";
import { MAX_FORWARD_BYTES } from "../../wire/message.ts";
import { readPath } from "./fieldAccess.ts";
import type { Entries, OwnedField } from "./ownedField.ts";
import { comparePositions, SweepRuns, type SweepCall, type SweepRun } from "./sweepRuns.ts";

export type SpanningRoute = Extract<PlainRoute, { readonly kind: "gather" | "concatenate" | "each" }>;

/** One thread's contribution to a call. */
export interface CallPart {
  readonly call: number;
  readonly content?: Uint8Array;
  readonly error?: Uint8Array;
}

/** By field: its entries, or their number. */
type FieldContent = { readonly [field: string]: Entries | number };
type Content = FieldContent | readonly SweepRun[];

export interface SpanningCall extends SweepCall {
  readonly id: number;
  readonly keysOf: (term: KeyTerm) => readonly unknown[];
}

interface Collecting {
  readonly parts: CallPart[];
  onComplete?: () => void;
}

export interface SpanningOptions {
  readonly fields: ReadonlyMap<string, OwnedField>;
  readonly packing: Packing;
  /** Tests the class of an instance in a result. */
  readonly admits: PayloadRules["admits"];
  readonly partition: number;
  readonly partitions: number;
  /** Sends a part to the first thread. */
  readonly send: (part: CallPart) => void;
}

export class SpanningCalls {
  readonly sweeps: SweepRuns;
  readonly #options: SpanningOptions;
  readonly #calls = new Map<number, Collecting>();

  constructor(options: SpanningOptions) {
    this.#options = options;
    this.sweeps = new SweepRuns(options.fields);
  }

  /** Returns the promise of the result on the first thread. The others have no result. */
  run(route: SpanningRoute, call: SpanningCall): Promise<unknown> | undefined {
    const finish = (content: () => Content): Promise<unknown> | undefined => this.#finish(route, call, content);
    if (route.kind !== "each") return finish(() => this.#contentOf(route, call));
    const fail = (error: unknown, isHalfway: boolean): Promise<unknown> | undefined =>
      finish(() => {
        throw isHalfway && route.isReading !== true ? endedHalfway(error) : error;
      });
    let runs: readonly SweepRun[];
    try {
      runs = this.sweeps.run(route, call);
    } catch (error) {
      return fail(error, this.sweeps.hasBegun);
    }
    const { hasBegun } = this.sweeps;
    if (!runs.some(({ result }) => result instanceof Promise)) return finish(() => shareOf(route, runs));
    // The method is async, but has done all of its work.
    const settled = runs.map(async ({ position, result }) => ({ position, result: await result }));
    return Promise.all(settled).then(
      (all) => finish(() => shareOf(route, all)),
      (error: unknown) => fail(error, hasBegun),
    );
  }

  #finish(
    route: SpanningRoute,
    { id, method, keysOf }: SpanningCall,
    contentOf: () => Content,
  ): Promise<unknown> | undefined {
    const { partition, packing, admits, send } = this.#options;
    let part: CallPart;
    try {
      const rules = limitedTo(MAX_FORWARD_BYTES - 1024, admits);
      const content = contentOf();
      const outcomesOf = route.kind === "gather" && route.members ? readerOf(route.members, keysOf) : undefined;
      const wrapped = outcomesOf
        ? { packed: packing.packAs(content, { name: "entries", outcomesOf }) }
        : packing.wrap(content);
      part = { call: id, content: encodePayload(wrapped, rules) };
    } catch (error) {
      part = { call: id, error: packing.pack(error, "omit") };
    }
    if (partition > 0) {
      send(part);
      return undefined;
    }
    const call = this.#callWith(id);
    const complete = new Promise<void>((resolve) => (call.onComplete = resolve));
    this.receive(part);
    return complete.then(() => this.#combine(route, call.parts, method));
  }

  receive(part: CallPart): void {
    const call = this.#callWith(part.call);
    if (call.parts.push(part) < this.#options.partitions) return;
    this.#calls.delete(part.call);
    call.onComplete?.();
  }

  #callWith(id: number): Collecting {
    return this.#calls.getOrInsertComputed(id, () => ({ parts: [] }));
  }

  #field(name: string): OwnedField {
    return this.#options.fields.get(name) as OwnedField;
  }

  #contentOf(route: Exclude<SpanningRoute, SweepRoute>, { method, keysOf }: SpanningCall): Content {
    if (route.kind === "gather") {
      const fields = Object.entries(route.fields).map(([name, extent]) => {
        const field = this.#field(name);
        const named = route.only && Object.hasOwn(route.only, name) ? route.only[name] : undefined;
        return [name, extent === "size" ? field.size : field.list(extent, named?.flatMap(keysOf))] as const;
      });
      return Object.fromEntries(fields);
    }
    const field = this.#field(route.field);
    const entries = field.list("entries");
    try {
      // The method may throw before it reads an entry.
      field.replace(field.create([]));
      method();
      const values = entries.keys.map((key, index) => {
        field.replace(field.create([[key, entries.values[index]]]));
        return method();
      });
      return { [route.field]: { ...entries, values } };
    } finally {
      field.restore();
    }
  }

  #combine(route: SpanningRoute, parts: readonly CallPart[], method: () => unknown): unknown {
    const { packing } = this.#options;
    const all = parts.map(({ content, error }) => {
      if (content === undefined) throw packing.unpack(error as Uint8Array);
      return packing.unwrap(decodeWritable(content) as Wrapped) as Content;
    });
    if (route.kind === "each") return resultOf(route, (all as (readonly SweepRun[])[]).flat());
    const contents = all as readonly FieldContent[];
    const entriesOf = (name: string): Iterable<readonly [unknown, unknown]> =>
      inOrder(contents.map((content) => content[name] as Entries));
    if (route.kind === "concatenate") return [...entriesOf(route.field)].flatMap(([, list]) => list);
    const fields = Object.entries(route.fields);
    try {
      for (const [name, extent] of fields) {
        const field = this.#field(name);
        const size = (): number => contents.reduce((sum, content) => sum + (content[name] as number), 0);
        field.replace(extent === "size" ? field.createOfSize(size()) : field.create(entriesOf(name)));
      }
      return method();
    } finally {
      for (const [name] of fields) this.#field(name).restore();
    }
  }
}

/** Returns the function that reads the members of an object which has no copy. */
function readerOf(members: readonly ReadMember[], keysOf: SpanningCall["keysOf"]): (object: object) => MemberOutcomes {
  const given = members.map(({ operands }) => operands?.flatMap(keysOf));
  const read = (object: object, name: string, operands: readonly unknown[] | undefined): MemberOutcome => {
    let isCall = false;
    try {
      const value: unknown = Reflect.get(object, name);
      if (operands === undefined || typeof value !== "function") return [isCall, false, value];
      isCall = true;
      return [isCall, false, Reflect.apply(value, object, operands)];
    } catch (error) {
      return [isCall, true, error];
    }
  };
  return (object) => new Map(members.map(({ name }, index) => [name, read(object, name, given[index])]));
}

/** The proof has found no way for a round to throw, so some value has another type than its declared one. */
function endedHalfway(cause: unknown): Error {
  const reason = Error.isError(cause) ? cause.message : String(cause);
  return new OutcomeUnknown(
    `A loop over the entries of all threads has failed at one entry, and only that thread has stopped there: ${reason}. ` +
      "Check the types of the values that the service receives, or put the body of the loop in a try.",
    { cause },
  );
}

/** Reduces the runs of one thread to what the result needs. */
function shareOf(route: SweepRoute, runs: readonly SweepRun[]): readonly SweepRun[] {
  if (route.result === "list") return runs.filter(({ result }) => (result as readonly unknown[]).length > 0);
  return route.result === undefined ? [] : [{ position: [0, 0, 0], result: resultOf(route, runs) }];
}

function resultOf({ result: kind, counted = [] }: SweepRoute, runs: readonly SweepRun[]): unknown {
  const sumOf = (path: readonly string[]): number =>
    runs.reduce((sum, { result }) => sum + (readPath(result, path) as number), 0);
  if (kind === "sum") return sumOf([]);
  if (kind === "counts")
    return { ...(runs[0]?.result as object), ...Object.fromEntries(counted.map((name) => [name, sumOf([name])])) };
  if (kind !== "list") return runs[0]?.result;
  return runs.toSorted((a, b) => comparePositions(a.position, b.position)).flatMap(({ result }) => result);
}

/** Joins the entries of all threads in the order of their insertion. */
function inOrder(parts: readonly Entries[]): Iterable<readonly [unknown, unknown]> {
  const entries = parts.flatMap(({ keys, times, ranks, values }) =>
    keys.map((key, index) => [key, values[index], times[index] ?? 0, ranks[index] ?? 0] as const),
  );
  return entries.sort((a, b) => a[2] - b[2] || a[3] - b[3]) as Iterable<never>;
}
