/**
 * Encodes the arguments of one method of a plain service, and chooses the thread of each call.
 *
 *     await game.join("r1", "ada"); // goes to the thread that owns "r1"
 *     await game.createRoom();      // the threads take such calls in turn
 *     await game.lobby();           // goes to all threads
 *
 * The caller is the application, so an argument need not have its declared type. The method gets it as the class would.
 */
import { argumentListOf } from "../../system/argumentLists.ts";
import { describeError } from "../../system/errors.ts";
import type { Settlers } from "../../client/rejectAtCaller.ts";
import { PayloadTooLarge } from "../../wire/codec/payloadError.ts";
import { isObject } from "../../wire/codec/plainData.ts";
import { followPath } from "../../wire/routing/fieldPaths.ts";
import type { DescribedMethod, PlainDescription } from "./describePlain.ts";
import { Call, notSent } from "./pendingCalls.ts";
import { routerOf } from "./router.ts";
import { WrittenCall } from "./writtenCall.ts";

/** @throws NotSent when the arguments have no copy, or are too large. */
export type CallEncoder = (
  values: readonly unknown[],
  resolve: Settlers["resolve"],
  reject: Settlers["reject"],
) => Call;

export function callEncoderOf(description: PlainDescription, method: DescribedMethod, threads: number): CallEncoder {
  const { packing } = description;
  const { codec, route } = method;
  const { pack } = argumentListOf(method.names);
  // An attachment can be posted only once.
  const rules = { ...description.rules.external, attaches: !method.spansKeys };
  const threadOf = routerOf(description, method, threads);
  const path = route.kind === "key" && "path" in route.key ? route.key.path : undefined;
  // A key that is a whole argument needs no outline.
  const outlines = route.kind === "key" && threads > 1 && path?.length !== 1;
  const write = (given: object): WrittenCall => {
    if (path !== undefined && isObject(followPath(given, path)))
      throw new TypeError(`the key ${path.join(".")} is an object, and its copy would be another key`);
    const tree = packing.writeTree(codec, given, rules, true, outlines);
    const encoded = tree ?? codec.write(packing.packAs(given, { name: "", isReceived: true }), rules);
    return new WrittenCall(method, packing, given, encoded, outlines ? codec.takeOutline() : given);
  };
  return (values, resolve, reject) => {
    try {
      const written = write(pack(...values));
      const { block, start, end } = written.encoded;
      return new Call(method, threadOf(written), block, start, end, resolve, reject);
    } catch (error) {
      const { message } = describeError(error);
      throw notSent(method.name, error instanceof PayloadTooLarge ? `its payload is too large: ${message}` : message);
    }
  };
}
