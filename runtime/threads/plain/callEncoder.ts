/**
 * Validates and encodes the arguments of one method of a plain service, and chooses the thread of each call.
 *
 *     await game.join("r1", "ada"); // goes to the thread that owns "r1"
 *     await game.createRoom();      // the threads take such calls in turn
 *     await game.lobby();           // goes to all threads
 */
import { SERVICE_CLIENT } from "../../../decorators/conventions.ts";
import { createInputRules, type InputRules } from "../../schema/inputRules.ts";
import { argumentListOf } from "../../system/argumentLists.ts";
import { describeError } from "../../system/errors.ts";
import type { Settlers } from "../../client/rejectAtCaller.ts";
import { PayloadTooLarge } from "../../wire/codec/payloadError.ts";
import type { DescribedMethod, PlainDescription } from "./describePlain.ts";
import { Call, notSent } from "./pendingCalls.ts";
import { routerOf } from "./router.ts";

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
