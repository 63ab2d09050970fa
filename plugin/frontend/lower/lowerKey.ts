/** A key that is given as a function of the message and its sender, as terms. */
import type { ArrowFunction, ClassDeclaration, FunctionExpression, Node, SourceFile } from "ts-morph";
import { SPLITS_SURROGATE_PAIR } from "../../model/effect.ts";
import type { Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { askAnew } from "../syntax/ask.ts";
import { LoweringContext } from "./context.ts";
import { createInterpreter } from "./createInterpreter.ts";
import { data, termOf, type Value } from "./values.ts";

export interface LoweredKey {
  /** The parts of the tuple that it returns, or the one value. */
  readonly parts: readonly Term[];
  /** What keeps senders from evaluating it. */
  readonly problems: readonly { readonly why: string; readonly span: Span }[];
}

/**
 * @param owner The class that the plan is for.
 * @param sources The files of the protocol.
 */
export function lowerKey(
  key: ArrowFunction | FunctionExpression,
  owner: ClassDeclaration,
  sources: readonly SourceFile[],
  spanOf: (node: Node) => Span,
): LoweredKey {
  const context = new LoweringContext(owner, new Map(), [], undefined, sources, spanOf, false, askAnew);
  const interpreter = createInterpreter(context);
  const message = data({ kind: "payload", path: [] });
  const sender: Value = { kind: "ref", destination: { kind: "reply" }, roles: [], id: { kind: "sender" } };
  const callee = { name: "the key", node: key, outer: undefined, helper: undefined, repeated: false };
  const value = interpreter.execute(callee, [message, sender], key);
  const isTuple =
    value.kind === "fresh" &&
    value.object.is === "array" &&
    value.object.parts.length === 0 &&
    value.object.spreads.length === 0;
  const values = isTuple ? [...value.object.fields.values()] : [value];
  const parts = values.map((part) => (part.kind === "fresh" ? termOf(part) : interpreter.observe(part, key)));
  const { effects, throws, opaque } = context.collected();
  return {
    parts,
    problems: [
      ...opaque,
      ...effects.map(({ span }) => ({ why: "a key only computes a value: it sends and changes nothing", span })),
      // Half a character cannot be sent, but it can be hashed.
      ...throws
        .filter(({ why }) => why !== SPLITS_SURROGATE_PAIR)
        .map(({ why, span }) => ({ why: `${why}, and a sender must not fail`, span })),
    ],
  };
}
