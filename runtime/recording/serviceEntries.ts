/** The recorded calls on a service's plain class. */
import { inspect, types } from "node:util";
import type { HandleSchema } from "../../decorators/schema.ts";
import type { RecordedEntry } from "./recorder.ts";

/** The environment variable that holds the {@link RecordedSignatures} of each service, as JSON, by its name. */
export const RECORDED_METHODS_VARIABLE = "RIVEN_RECORDED_METHODS";

/** For each parameter, its methods if it is a handle. */
export type Handles = readonly (HandleSchema | null)[];

export interface RecordedSignatures {
  readonly parameters: Handles;
  readonly methods: { readonly [method: string]: Handles };
}

/** The value with which a method of a handle has resolved. */
export interface HandleAnswer {
  readonly method: string;
  /** See {@link printQuestion}. */
  readonly question: string;
  readonly value: Arguments[number];
}

/** Identifies the arguments of a call on a handle. */
export function printQuestion(args: readonly unknown[]): string {
  return inspect(args, { depth: 4, breakLength: Infinity });
}

/** For each instance. A test with more is usually a loop, whose later rounds add little. */
export const MOST_CALLS = 100;

/** Each is in V8's format and in Base64, or null if it could not be copied. */
type Arguments = readonly (string | null)[];

export type ServiceEntry = { readonly instance: string } & (
  | { readonly kind: "constructed"; readonly service: string; readonly args: Arguments }
  | { readonly kind: "called"; readonly method: string; readonly args: Arguments }
  | { readonly kind: "returned"; readonly call: number; readonly ids: readonly string[] }
  | { readonly kind: "answered"; readonly answer: HandleAnswer }
);

/** The life of one instance. */
export interface ServiceRecording {
  readonly args: Arguments;
  readonly calls: readonly { readonly method: string; readonly args: Arguments; readonly ids: readonly string[] }[];
  readonly answers: readonly HandleAnswer[];
}

export function recordingsOf(service: string, entries: readonly RecordedEntry[]): readonly ServiceRecording[] {
  const byInstance = Map.groupBy(entries as readonly ServiceEntry[], ({ instance }) => instance);
  return [...byInstance.values()].flatMap(([first, ...later]) => {
    if (first?.kind !== "constructed" || first.service !== service) return [];
    const ids = new Map(later.flatMap((entry) => (entry.kind === "returned" ? [[entry.call, entry.ids]] : [])));
    const calls = later
      .filter((entry) => entry.kind === "called")
      .map(({ method, args }, call) => ({ method, args, ids: ids.get(call) ?? [] }));
    const answers = later.flatMap((entry) => (entry.kind === "answered" ? entry.answer : []));
    return calls.length === 0 ? [] : [{ args: first.args, calls, answers }];
  });
}

const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;
/** A drawn id is too long to be guessed, and has no spaces. */
const ID = /^\S{8,128}$/;
const MOST_IDS = 32;
const MOST_VALUES = 1000;

/** Lists the strings in a result that may have been drawn, UUIDs first. A later call may pass one back. */
export function idsIn(result: unknown): readonly string[] {
  const values = new Set([result]);
  for (const value of values) {
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) continue;
    const parts: unknown[] = types.isMap(value) || types.isSet(value) ? [...value] : Object.values(value);
    for (const part of parts.slice(0, Math.max(0, MOST_VALUES - values.size))) values.add(part);
  }
  const ids = [...values].filter((value) => typeof value === "string").filter((text) => ID.test(text));
  return [...new Set([...ids.filter((id) => UUID.test(id)), ...ids])].slice(0, MOST_IDS);
}
