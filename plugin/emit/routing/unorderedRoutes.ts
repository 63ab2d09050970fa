/** Prints `RoutingTable.unordered`, from which the verifier learns the messages that need no order. */
import type { Rewrite } from "../../model/component.ts";
import { isAsked, type Protocol } from "../../model/protocol.ts";
import { isAmong, messageTypesOf } from "../../model/unorderedMessages.ts";
import { messageOf } from "../../model/variants.ts";
import { printStrings } from "../text/objects.ts";

export function printUnordered(protocol: Protocol, { unordered }: Rewrite): readonly string[] {
  const types = messageTypesOf(protocol).filter(({ isReply }) => !isReply);
  // The verifier tests only pairs with a one-way message.
  if (unordered === undefined || types.every(({ handler }) => isAsked(handler))) return [];
  // It knows neither replies nor variants by name, so a variant exempts its whole method from the test.
  const methodsOf = (names: readonly string[]): ReadonlySet<string> =>
    new Set(types.filter((type) => isAmong(type, names)).map(({ handler }) => `${handler.role}.${messageOf(handler)}`));
  const entries = unordered.flatMap((entry) => {
    const [first, second] = [methodsOf(entry.unordered), methodsOf(entry.with ?? entry.unordered)];
    if (first.size === 0 || second.size === 0) return [];
    const key = entry.unlessSame === undefined ? "" : `, unlessSame: ${printStrings(entry.unlessSame)}`;
    return `    { first: ${printStrings(first)}, second: ${printStrings(second)}${key} },`;
  });
  return entries.length === 0 ? ["  unordered: [],"] : ["  unordered: [", ...entries, "  ],"];
}
