/**
 * Both ends of computing ahead. A front makes the pure calls that it predicts for a message, and forwards the unchanged
 * message with their operands and results. A call in the component behind it takes such a result only if its own
 * operands are equal, so a wrong prediction costs time and nothing else. plugin/rules/computeAhead.ts has the argument.
 */
import type { CallPure, PureFunction } from "../../../../decorators/ambient.ts";
import type { AheadCounters, Front, Precomputed } from "../../../host/interfaces/coordinationPart.ts";
import type { DeployedRole } from "../../../system/deployment.ts";
import { encodedOf } from "../../../wire/codec/block.ts";
import { copyPayload } from "../../../wire/codec/copyPayload.ts";
import { MessageCodec } from "../../../wire/codec/messageCodec.ts";
import { decodePayload } from "../../../wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../wire/codec/payloadEncoder.ts";
import { describeResult, describeValues } from "../../../ahead/describeValues.ts";
import { digestOf, isFullyDigested } from "../../../state/constants/digests.ts";

type Result = readonly [call: string, value: unknown];
type Forwarded = readonly [payload: Uint8Array, results: readonly Result[]];

/** These bound the speculation for one message. */
const MAX_CALLS = 1024;
const MAX_SIZE = 4 * 1024 * 1024;

const WRITABLE = new MessageCodec([]);

/** The static property `computedAhead` of a front's class. */
interface Computed {
  readonly functions: readonly PureFunction[];
  /** The top-level values that the functions read. */
  readonly captured: readonly unknown[];
}

const knownIds = new WeakMap<Computed, ReadonlyMap<PureFunction, string>>();

/**
 * Identifies the functions that the front of a role computes. With `const SECRET = randomBytes(32)`, each process has
 * other functions, and so gets other ids.
 *
 * @throws Error if a captured constant is not the plain data that its type suggests.
 */
function functionIds({ name, components }: DeployedRole): ReadonlyMap<PureFunction, string> {
  const front = components.find(({ isFront }) => isFront);
  const computed = Reflect.get(front?.componentClass ?? {}, "computedAhead") as Computed;
  const known = knownIds.get(computed);
  if (known !== undefined) return known;
  if (!computed.captured.every(isFullyDigested)) {
    throw new Error(
      `A function that the front of ${name} computes reads a constant that two processes cannot compare, because it ` +
        "holds a function, a getter or an instance of a class. Keep only plain data in it, or pass the data as an operand.",
    );
  }
  const constants = computed.captured.length === 0 ? "" : digestOf(computed.captured.map((value) => digestOf(value)));
  const ids = new Map(computed.functions.map((declared, i) => [declared, `${constants}${String(i)}`]));
  knownIds.set(computed, ids);
  return ids;
}

export function createFront(role: DeployedRole): Front {
  const ids = functionIds(role);
  const results = new Map<string, unknown>();
  let calls = 0;
  let size = 0;
  /** False in the constructor, and inside a call, whose result covers the calls that it makes. */
  let isRecording = false;

  const callPure: CallPure = (declared, operands, compute) => {
    const id = isRecording ? ids.get(declared) : undefined;
    if (id === undefined) return compute();
    if (++calls > MAX_CALLS || size > MAX_SIZE) throw new RangeError("The message needs too many calls.");
    const call = describeValues([id, ...operands]);
    if (call !== undefined && results.has(call)) return copyOf(results.get(call));
    isRecording = false;
    try {
      const result = compute();
      const text = describeResult(result, compute);
      size += (call?.length ?? 0) + (text?.length ?? 0);
      if (call !== undefined && text !== undefined && size <= MAX_SIZE) results.set(call, copyOf(result));
      // `membersOf(group).sort()` must not sort a constant that the role reads on the same thread.
      return text === undefined ? structuredClone(result) : copyOf(result);
    } finally {
      isRecording = true;
    }
  };

  return {
    callPure,
    pack(payload, predict) {
      results.clear();
      calls = size = 0;
      isRecording = true;
      try {
        predict(WRITABLE.read(encodedOf(payload)));
      } catch {
        // If the handler gets as far, it throws the error itself.
      }
      isRecording = false;
      return encodePayload([payload, [...results]] satisfies Forwarded);
    },
  };
}

/**
 * A result belongs to the message that brought it. If a package that tests a token reads the clock, the front's call
 * throws once the token has expired, and the result for an earlier message must not take its place.
 */
export function createPrecomputed(role: DeployedRole, counters: AheadCounters): Precomputed {
  const ids = functionIds(role);
  const answerFrom =
    (results: ReadonlyMap<string, unknown>): CallPure =>
    (declared, operands, compute) => {
      const id = ids.get(declared);
      if (id === undefined) return compute();
      const call = results.size === 0 ? undefined : describeValues([id, ...operands]);
      if (call !== undefined && results.has(call)) {
        counters.predicted++;
        return copyOf(results.get(call));
      }
      counters.unpredicted++;
      return compute();
    };
  return {
    callPure: answerFrom(new Map()),
    unpack(forward) {
      const [payload, results] = decodePayload(forward) as Forwarded;
      return { payload, callPure: answerFrom(new Map(results)) };
    },
  };
}

function copyOf(value: unknown): unknown {
  return typeof value === "object" ? copyPayload(value) : value;
}
