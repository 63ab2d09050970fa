/**
 * Lowers and evaluates expressions over a message's columns, so that tests can compare the analysis with JavaScript.
 */
import { runInThisContext } from "node:vm";
import type { Handler } from "../../../../plugin/model/protocol.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { handlerOf, readSource, roleOf } from "../../../support/protocolInMemory.ts";

const MESSAGE = `{
  s: string; t: string; n: number; k: number; big: bigint; yes: boolean;
  word: "a" | "b"; either: string | number; list: readonly string[]; opt?: string; inner?: { s: string };
}`;

/** Example messages of that type. */
export const MESSAGES: readonly unknown[] = ["", "ab", "1/2"].flatMap((s) =>
  [0, -0, 3, -1.5, Infinity, NaN].map((n, i) => ({
    s,
    t: "b",
    n,
    k: i,
    big: BigInt(i - 2),
    yes: i % 2 === 0,
    word: "a",
    either: i % 2 === 0 ? s : n,
    list: [s, "x"],
    ...(i % 3 === 0 ? {} : { opt: s, inner: { s } }),
  })),
);

export interface Expressions {
  readonly handler: Handler;
  /** @throws Error if the expression was not among those that were analysed. */
  readonly termOf: (expression: string) => Term;
}

/** Analyses each expression in a handler of the message `m`. */
export function readExpressions(expressions: readonly string[]): Expressions {
  const { protocol } = readSource(`
@Role({ external: true })
export abstract class Client {
  abstract told(m: Readonly<Record<string, unknown>>): void;
}

@Role()
export class Node {
${expressions.map((text, i) => `  @On() ask${String(i)}(m: ${MESSAGE}, from: Ref<Client>): void { from.told({ e: ${text} }); }`).join("\n")}
}
`);
  const role = roleOf(protocol, "Node");
  return {
    handler: handlerOf(role, "ask0"),
    termOf: (expression) => {
      const { body, span } = handlerOf(role, `ask${String(expressions.indexOf(expression))}`);
      const [payload] = (body?.effects ?? []).flatMap((effect) => (effect.kind === "send" ? [effect.payload] : []));
      const term = payload?.kind === "record" ? payload.fields["e"] : undefined;
      return term ?? { kind: "opaque", id: 0, inputs: [], why: "an expression that always throws", span };
    },
  };
}

/** Evaluates an expression as JavaScript. */
export function evaluate(expression: string, m: unknown): unknown {
  return (runInThisContext(`(m) => (${expression})`) as (message: unknown) => unknown)(m);
}
