/** Answers questions about the objects of the library whose state the source does not show. */
import type { ts } from "ts-morph";
import { hasTrait } from "../../../decorators/builtIns.ts";
import type { DiagnosticDetails } from "../../diagnostics/createDiagnostic.ts";
import type { ServiceFacts } from "./facts.ts";
import type { AbstractObject } from "./pointsTo/heap.ts";

/** Tests for an object that may hide a secret or a position from the comparison of the threads' constants. */
export function isUncomparableObject({ pointsTo: { heap } }: ServiceFacts, object: AbstractObject): boolean {
  const { kind, name = "" } = object;
  if (kind === "builtin") return !hasTrait(name, "data");
  const isPromised = kind === "data" && hasTrait(name, "async");
  return kind === "foreign" || isPromised || heap.hasHiddenState(object);
}

/** Tests for a `CryptoKey` that may stem from a draw. Its type looks like data, but it need not reveal its secret. */
export function mayBeDrawnKey(facts: ServiceFacts, { kind, name = "" }: AbstractObject): boolean {
  return kind === "data" && name.startsWith("crypto:.subtle.") && facts.effects("draw", "load").length > 0;
}

/** Explains a write that moves a pattern or an iterator, because the source does not look like one. */
export function describeHiddenWrite(facts: ServiceFacts, node: ts.Node): DiagnosticDetails | undefined {
  const writes = (facts.pointsTo.heap.effects.get(node) ?? []).filter(({ kind }) => kind === "write");
  if (writes.some(({ name }) => name === "lastIndex"))
    return {
      label: "with the flag `g` or `y`, a pattern goes on where its last use has ended",
      help: "remove that flag, or create the pattern where it is used, or assign its `lastIndex` earlier in this function, with no `await` in between.",
    };
  if (writes.some(({ objects }) => [...objects].some(({ name }) => name === "Iterator")))
    return {
      label: "this advances an iterator, of which each thread would have its own",
      help: "keep an array, and iterate over that. If each key must go on where it has ended, keep an iterator in its entry.",
    };
  return undefined;
}
