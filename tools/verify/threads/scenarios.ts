/** Makes the sequences of calls with which a plain service is tested. Each runs on a new instance. */
import { nodesOfKind } from "../../../decorators/keyCode.ts";
import type { KeyTerm } from "../../../decorators/keyTerm.ts";
import type { PlainMethod, PlainParameter, PlainService } from "../../../decorators/plainService.ts";
import { type Choose, ownerText, partitionOf } from "../../../runtime/index.ts";
import { decodeValue, type HandleAnswer } from "../../../runtime/recording/index.ts";
import { streamsOf } from "../../simulator/schedulers/streams.ts";
import { generateValue, UninhabitedError, type ValueSource } from "../../simulator/workload/generateValue.ts";
import type { ServiceRecording } from "./job.ts";

export interface Call {
  readonly method: string;
  readonly args: readonly unknown[];
  /** The strings that later calls use for those in its result; see `idsIn`. */
  readonly ids: readonly string[];
  /** It repeats the preceding call under a second key. */
  readonly isRepeated?: true;
}

export interface Scenario {
  readonly args: readonly unknown[];
  readonly calls: readonly Call[];
  readonly answers: readonly HandleAnswer[];
}

/** Returns the thread, of two, that owns a key. */
function ownerOf(key: string | number): number {
  return partitionOf(String(key), 2);
}

/** Each call is followed by its repetition, so that any prefix uses both threads. */
export function recordedScenario(recording: ServiceRecording, service: PlainService): Scenario {
  const decode = (args: ServiceRecording["args"]): readonly unknown[] => args.map(decodeValue);
  const secondKeys = new Map<unknown, unknown>();
  const calls = recording.calls.flatMap(({ method, args, ids }): readonly Call[] => {
    const described = service.methods[method];
    if (described === undefined) return [];
    const call = { method, args: decode(args), ids };
    // The repetition draws ids of its own.
    const drawn = service.drawsKeys === true && described.route.kind === "any" ? ids.slice(0, 1) : [];
    for (const id of drawn) if (!secondKeys.has(id)) secondKeys.set(id, id);
    const repeated = underSecondKey(decode(args), described, secondKeys);
    return [call, { ...call, args: repeated, isRepeated: true }];
  });
  return { args: decode(recording.args), calls, answers: recording.answers };
}

/** Changes the first part of the key, in place. */
function underSecondKey(
  args: readonly unknown[],
  { route, parameters }: PlainMethod,
  secondKeys: Map<unknown, unknown>,
): readonly unknown[] {
  const [path] = route.kind === "key" ? pathsIn(route.key) : [];
  if (route.kind !== "key" || path === undefined) return args;
  const named = Object.fromEntries(parameters.map(({ name }, index) => [name, args[index]]));
  const [holder, property] = [valueAt(named, path.slice(0, -1)), path.at(-1) ?? ""];
  if (typeof holder !== "object" || holder === null) return args;
  const first: unknown = Reflect.get(holder, property);
  const ownerWith = (part: unknown): number => {
    Reflect.set(holder, property, part);
    return ownerOf(ownerText(route, { values: named }));
  };
  const owner = ownerWith(first);
  const taken = new Set([...secondKeys].flat());
  const isFit = (part: unknown): boolean => !taken.has(part) && ownerWith(part) !== owner;
  if (!secondKeys.has(first)) secondKeys.set(first, variantsOf(first).find(isFit) ?? first);
  Reflect.set(holder, property, secondKeys.get(first));
  return parameters.slice(0, args.length).map(({ name }) => named[name]);
}

/** A service may validate its keys, so these have the same length and the same kinds of characters. */
function variantsOf(key: unknown): readonly unknown[] {
  if (typeof key === "number") return Array.from({ length: 16 }, (_, step) => key + 1000 + step);
  if (typeof key !== "string") return [];
  const alphabets = ["abcdefghijklmnopqrstuvwxyz", "ABCDEFGHIJKLMNOPQRSTUVWXYZ", "9876543210"];
  const at = key.search(/[a-z\d][^a-z\d]*$/i);
  const alphabet = alphabets.find((letters) => at >= 0 && letters.includes(key.charAt(at)));
  return Array.from(alphabet ?? "0123456789", (letter) =>
    alphabet === undefined ? key + letter : key.slice(0, at) + letter + key.slice(at + 1),
  );
}

function pathsIn(term: KeyTerm): readonly (readonly string[])[] {
  if ("code" in term) return nodesOfKind(term.code, "argument").map(([, name]) => [name]);
  return "path" in term ? [term.path] : term.join.flatMap((part) => (typeof part === "string" ? [] : pathsIn(part)));
}

function valueAt(root: object, path: readonly string[]): unknown {
  return path.reduce<unknown>((value, name) => (value as Record<string, unknown> | undefined)?.[name], root);
}

const ROUNDS = 6;
const STRINGS = ["a", "b", "c", "d", "e", "f", "g", "h"];
const NUMBERS = [1, 2, 3, 4, 5, 6, 7, 8];
/** As a limit it admits all calls, and as a period it fires seldom. */
const SETTING = 100;

/**
 * Calls all methods in their order, several times. The calls of a round prefer one value for their keys, so that a later
 * method finds the entry that an earlier one has made.
 *
 * @throws UninhabitedError if the constructor needs a value that cannot be generated.
 */
export function generatedScenario(service: PlainService, answers: readonly HandleAnswer[]): Scenario {
  const choose: Choose = streamsOf(1).schedule;
  const onBoth = <T extends string | number>(values: readonly T[]): readonly T[] =>
    [0, 1].flatMap((thread) => values.find((value) => ownerOf(value) === thread) ?? []);
  const [strings, numbers] = [onBoth(STRINGS), onBoth(NUMBERS)];
  const { definitions } = service;
  const calls: Call[] = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    const pick = <T>(values: readonly T[], index: number): T => values[index % values.length] as T;
    let drawn: string | undefined;
    for (const [method, { parameters, route }] of Object.entries(service.methods)) {
      const keyNames = route.kind === "key" ? pathsIn(route.key).map((path) => path.at(-1)) : [];
      const within = (name: string): ValueSource => {
        const index = (): number => (keyNames.includes(name) ? round : choose(2));
        const string = (): string => (keyNames.includes(name) ? drawn : undefined) ?? pick(strings, index());
        return { choose, definitions, within, string, number: () => pick(numbers, index()) };
      };
      const args = tryGenerating(() => parameters.map((parameter) => generate(parameter, within(parameter.name))));
      if (args === undefined) continue;
      const draws = service.drawsKeys === true && route.kind === "any" && drawn === undefined;
      if (draws) drawn = `drawn in round ${String(round)}`;
      calls.push({ method, args, ids: draws && drawn !== undefined ? [drawn] : [] });
    }
  }
  const setting: ValueSource = { choose: () => 0, definitions, string: () => "a", number: () => SETTING };
  const args = service.parameters.map((parameter) => (parameter.optional ? undefined : generate(parameter, setting)));
  return { args, calls, answers };
}

/** A handle gets its stand-in when the call is made. */
function generate({ schema, handle }: PlainParameter, source: ValueSource): unknown {
  return handle === undefined ? generateValue(schema, source) : undefined;
}

export function tryGenerating<T>(make: () => T): T | undefined {
  try {
    return make();
  } catch (error) {
    if (error instanceof UninhabitedError) return undefined;
    throw error;
  }
}
