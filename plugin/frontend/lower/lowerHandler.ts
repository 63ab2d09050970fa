import { Node, type ClassDeclaration, type MethodDeclaration, type SourceFile } from "ts-morph";
import type { HandlerBody } from "../../model/effect.ts";
import type { Span } from "../../model/span.ts";
import type { Ask } from "../syntax/ask.ts";
import { LoweringContext } from "./context.ts";
import { createInterpreter } from "./createInterpreter.ts";
import type { FieldFacts } from "./fieldFacts.ts";
import { forgetWritten, type ForgetConditions } from "./forgetting.ts";
import { Frame } from "./frames.ts";
import type { Cell, Term } from "../../model/term.ts";
import { slotOf, traced } from "./regions.ts";
import { describeRegions } from "../regions/describeRegions.ts";
import { executeStatements } from "./statements.ts";
import { bindPattern } from "./bindings.ts";
import type { Value } from "./values.ts";

export interface HandlerSource {
  readonly owner: ClassDeclaration;
  readonly method: MethodDeclaration;
  readonly fields: ReadonlyMap<string, FieldFacts>;
  readonly forgets: ForgetConditions;
  /** The roles that may send the message, from the type of `from`. */
  readonly senderRoles: readonly string[];
  /** What the first parameter is: the message, or the key of the timer that fired. */
  readonly first: "payload" | "timerKey";
  /** Members that the handler uses, through helpers too. */
  readonly members: readonly string[];
  /** The files of the protocol. */
  readonly sources: readonly SourceFile[];
  readonly ask: Ask;
  readonly root: string;
}

/**
 * Lowers a handler to effects, by executing it symbolically: private helpers and callbacks are executed in place,
 * both sides of every branch under its condition, loops as any one of their turns. What the execution does not follow
 * is in `opaque`, and then the effects say nothing about what the handler does not do.
 */
export function lowerHandler(source: HandlerSource, spanOf: (node: Node) => Span): HandlerBody {
  const { root, ...body } = lower(source, spanOf, true);
  return { ...body, root: root() };
}

/** What of a handler tells state from configuration. */
export interface HandlerWrites {
  readonly isUnderstood: boolean;
  readonly writes: readonly Cell[];
}

/** What a handler writes, as far as it is known what its fields are. */
export function lowerWrites(source: HandlerSource, spanOf: (node: Node) => Span): HandlerWrites {
  const { effects, opaque } = lower(source, spanOf, false);
  return {
    isUnderstood: opaque.length === 0,
    writes: effects.flatMap((effect) => (effect.kind === "write" ? [effect.cell] : [])),
  };
}

function lower(
  source: HandlerSource,
  spanOf: (node: Node) => Span,
  describesRegions: boolean,
): Omit<HandlerBody, "root"> & { readonly root: () => HandlerBody["root"] } {
  const { method, owner, fields, senderRoles, sources, ask } = source;
  const [payload, sender] = method.getParameters();
  const payloadName = payload?.getNameNode();
  const payloadSymbol =
    source.first === "payload" && Node.isIdentifier(payloadName) ? payloadName.getSymbol()?.compilerSymbol : undefined;
  const context = new LoweringContext(
    owner,
    fields,
    senderRoles,
    payloadSymbol,
    sources,
    spanOf,
    describesRegions,
    ask,
  );
  const interpreter = createInterpreter(context);
  const frame = new Frame(undefined);
  const given: Term = source.first === "payload" ? { kind: "payload", path: [] } : { kind: "timerKey" };
  if (payload !== undefined) bindPattern(interpreter, payload.getNameNode(), { kind: "data", term: given }, frame);
  if (sender !== undefined) {
    const from: Value = {
      kind: "ref",
      destination: { kind: "reply" },
      roles: source.senderRoles,
      id: { kind: "sender" },
    };
    bindPattern(interpreter, sender.getNameNode(), from, frame);
  }
  const body = method.getBody();
  if (method.isAsync() || method.isGenerator()) {
    context.giveUp("an asynchronous handler: a handler runs to completion on one message", method.getNameNode());
  }
  traced(interpreter, method, undefined, { kind: "call" }, () =>
    executeStatements(interpreter, Node.isBlock(body) ? body.getStatements() : [], frame),
  );
  const [trace] = interpreter.inner.regions;
  const root = (): HandlerBody["root"] => {
    if (trace === undefined) throw new Error("The handler has no trace.");
    return describeRegions(trace, {
      nodeOf: (span) => context.nodes.get(span)?.compilerNode,
      slotOf,
      checker: method.getProject().getProgram().compilerObject.getTypeChecker(),
      owner: owner.compilerNode,
      root: source.root,
      payload: payloadSymbol,
    });
  };
  forgetWritten(interpreter, source.forgets);
  return { ...context.collected(), root, members: source.members };
}
