/** The recorded calls on the plain classes of roles and services. */
import { inspect, types } from "node:util";
import type { PlainParameter } from "../../decorators/plainService.ts";
import type { Json } from "../../decorators/schema.ts";
import type { RecordedEntry } from "./recorder.ts";

/** The environment variable that names a JSON file with the {@link RecordedSignatures} of each class, by its name. */
export const RECORDED_METHODS_VARIABLE = "RIVEN_RECORDED_METHODS";

export interface RecordedSignatures {
  /** Those of the constructor. */
  readonly parameters: readonly PlainParameter[];
  /** The parameters of each method, without its sender. */
  readonly methods: { readonly [method: string]: readonly PlainParameter[] };
}

/** The value with which a method of a handle has resolved. */
export interface HandleAnswer {
  readonly method: string;
  /** See {@link printQuestion}. */
  readonly question: string;
  readonly value: Json;
}

/** Identifies the arguments of a call on a handle. */
export function printQuestion(args: readonly unknown[]): string {
  return inspect(args, { depth: 4, breakLength: Infinity });
}

type Arguments = readonly Json[];

/** `test` identifies a {@link TestRecording}, within which `instance` and `call` are positions. */
export type CallEntry = { readonly test: string } & (
  | { readonly kind: "constructed"; readonly role: string; readonly args: Arguments }
  | ({ readonly kind: "called" } & Omit<RecordedCall, "returned" | "ids">)
  | { readonly kind: "returned"; readonly call: number; readonly ids: readonly string[] }
  | { readonly kind: "answered"; readonly instance: number; readonly answer: HandleAnswer }
);

/** The objects that were constructed with no call in between, as the nodes of a system are, and the calls on them. */
export interface TestRecording {
  readonly instances: readonly RecordedInstance[];
  readonly calls: readonly RecordedCall[];
}

export interface RecordedInstance {
  readonly role: string;
  readonly args: Arguments;
  readonly answers: readonly HandleAnswer[];
}

export interface RecordedCall {
  readonly instance: number;
  readonly method: string;
  readonly args: Arguments;
  /** The id of the reference that the handler has received. */
  readonly sender?: string | undefined;
  /** False if the call has thrown, or has not ended. */
  readonly returned: boolean;
  /** See {@link idsIn}. */
  readonly ids: readonly string[];
}

export function testsIn(entries: readonly RecordedEntry[]): readonly TestRecording[] {
  return [...Map.groupBy(entries as readonly CallEntry[], ({ test }) => test).values()].map((own) => {
    const results = new Map(own.flatMap((entry) => (entry.kind === "returned" ? [[entry.call, entry.ids]] : [])));
    const answers = Map.groupBy(
      own.filter((entry) => entry.kind === "answered"),
      ({ instance }) => instance,
    );
    return {
      instances: own
        .filter((entry) => entry.kind === "constructed")
        .map(({ role, args }, index) => ({
          role,
          args,
          answers: answers.get(index)?.map(({ answer }) => answer) ?? [],
        })),
      calls: own
        .filter((entry) => entry.kind === "called")
        .map(({ instance, method, args, sender }, call) => {
          const ids = results.get(call);
          return { instance, method, args, sender, returned: ids !== undefined, ids: ids ?? [] };
        }),
    };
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
