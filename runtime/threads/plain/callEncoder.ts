/**
 * Validates and encodes the arguments of one method of a plain service, and chooses the thread of each call.
 *
 *     await game.join("r1", "ada"); // goes to the thread that owns "r1"
 *     await game.createRoom();      // the threads take such calls in turn
 *     await game.lobby();           // goes to all threads
 */
import { SERVICE_CLIENT } from "../../../decorators/conventions.ts";
import type { KeyTerm } from "../../../decorators/plainService.ts";
import { createInputRules, type InputRules, type WrittenPayload } from "../../schema/inputRules.ts";
import { argumentListOf } from "../../system/argumentLists.ts";
import { describeError } from "../../system/errors.ts";
import type { Settlers } from "../../client/rejectAtCaller.ts";
import { PayloadTooLarge } from "../../wire/codec/payloadError.ts";
import { followPath } from "../../wire/routing/fieldPaths.ts";
import { partitionOf } from "../../wire/routing/partitionOf.ts";
import { evaluateKey, type DescribedMethod, type PlainDescription } from "./describePlain.ts";
import { ALL_THREADS, Call, notSent } from "./pendingCalls.ts";

/** @throws NotSent when the arguments lack their types, or are too large. */
export type CallEncoder = (
  values: readonly unknown[],
  resolve: Settlers["resolve"],
  reject: Settlers["reject"],
) => Call;

export function callEncoderOf(description: PlainDescription, method: DescribedMethod, threads: number): CallEncoder {
  const { pack } = argumentListOf(method.names);
  const input = createInputRules(description.schema, description.name, method.name, method.codec) as InputRules;
  // An attachment can be posted only once.
  const rules = { ...description.rules.external, attaches: !method.spansKeys };
  const threadOf = routerOf(description, method, threads);
  return (values, resolve, reject) => {
    let problem: string;
    try {
      const written = input.write(SERVICE_CLIENT, pack(...values), rules);
      if (written.problem === undefined) {
        const { block, start, end } = written.encoded;
        return new Call(method, threadOf(written), block, start, end, resolve, reject);
      }
      problem = written.problem;
    } catch (error) {
      const { message } = describeError(error);
      problem = error instanceof PayloadTooLarge ? `its payload is too large: ${message}` : message;
    }
    throw notSent(method.name, problem);
  };
}

/** The key comes from what was encoded, because a getter may give another result each time. */
function routerOf(
  { packing }: PlainDescription,
  { route, parameters, spansKeys }: DescribedMethod,
  threads: number,
): (written: WrittenPayload) => number {
  let turn = 0;
  if (threads === 1) return () => 0;
  if (spansKeys) return () => ALL_THREADS;
  if (route.kind !== "key") return () => (turn = (turn + 1) % threads);
  const { key } = route;
  const packed = parameters.filter(
    ({ name, holdsInstances }) => holdsInstances === true && rootsOf(key).includes(name),
  );
  const valuesOf = ({ payload }: WrittenPayload): unknown => {
    if (packed.length === 0) return payload;
    const values = { ...(payload as Record<string, unknown>) };
    for (const { name } of packed) values[name] = packing.unpack(values[name] as Uint8Array);
    return values;
  };
  const path = "path" in key ? key.path : [];
  return (written) => {
    // Most keys are one property, which the outline has. Completing that would take a fifth of the call's time.
    const found = followPath(written.outline ?? written.payload, path);
    if (typeof found === "string" || typeof found === "number") return partitionOf(String(found), threads);
    return partitionOf(evaluateKey(key, valuesOf(written)), threads);
  };
}

/** Lists the parameters that a key reads. */
function rootsOf(term: KeyTerm | string): readonly string[] {
  if (typeof term === "string") return [];
  return "path" in term ? term.path.slice(0, 1) : term.join.flatMap(rootsOf);
}
