/**
 * Lists the objects that code may still read after it has handed them to a listener or a handle. The plain class would
 * see a write of the application there, although the object is no state.
 *
 *     const row = { name };
 *     await this.db.save(row); // sets `row.id`
 *     return row.id;
 */
import { ts } from "ts-morph";
import { functionAround, nodesIn } from "../syntax/walk.ts";
import type { ServiceFacts } from "./facts.ts";
import { encloses } from "./keys/uses.ts";
import { reachableFrom, type AbstractObject } from "./pointsTo/heap.ts";

export function readAfterSend(facts: ServiceFacts, send: ts.Node): ReadonlySet<AbstractObject> {
  const variables = [...callsLeadingTo(facts, send)].flatMap((call) => variablesAfter(facts, call));
  const values = variables.flatMap((variable) => facts.valuesOf(variable));
  // Whether the fields still reach an object is decided more precisely elsewhere.
  return reachableFrom(values, (object) => !facts.state.has(object));
}

/** Lists a send, and the calls that may be on the stack while it runs. */
function callsLeadingTo(facts: ServiceFacts, send: ts.Node): ReadonlySet<ts.Node> {
  const calls = new Set([send]);
  for (const call of calls) for (const caller of facts.callersOf(functionAround(call))) calls.add(caller);
  return calls;
}

/** A use in a closure, or around one, may run at any time. So may one in a loop, of a variable that outlasts a round. */
function variablesAfter(facts: ServiceFacts, call: ts.Node): readonly ts.Node[] {
  const own = functionAround(call);
  const outermost = ts.findAncestor(own, (code) => !functionAround(code));
  const loop = ts.findAncestor(call, (node) => ts.isIterationStatement(node, false));
  return (outermost === undefined ? [] : nodesIn(outermost)).filter((node) => {
    const declaration = ts.isIdentifier(node) ? facts.pointsTo.variables.meaningOf(node) : undefined;
    if (typeof declaration !== "object" || encloses(call, node)) return false;
    if (node.pos >= call.end || functionAround(node) !== own) return true;
    return loop !== undefined && encloses(loop, node) && !encloses(loop, declaration);
  });
}
