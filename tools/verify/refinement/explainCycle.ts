/** Explains a cycle in the activation order, using the protocol's names. */
import type { Access, LogicalMessage, SimulatedRun } from "../../simulator/index.ts";
import type { ActivationGraph, Reason, ActivationAccess, Vertex } from "./order/activationGraph.ts";
import { abbreviate } from "../abbreviate.ts";
import { describeActivation, describeInstance, describeMessage } from "../describe.ts";
import { findShortestCycle } from "./order/findCycle.ts";
import type { Problem } from "../verdict.ts";
import type { CycleEdge, Evidence } from "./evidence.ts";

/** Returns the violation for a shortest cycle, or undefined if the graph is acyclic. */
export function explainShortestCycle(
  run: SimulatedRun,
  graph: ActivationGraph,
  attempts: Evidence[],
): Problem | undefined {
  const isTime = (from: number, to: number): boolean => graph.successors[from]?.get(to)?.kind === "time";
  const cycle = findShortestCycle(graph.successors, (from, to) => !isTime(from, to));
  if (cycle === undefined) return undefined;
  const edges = explainCycle(run, graph, cycle);
  const trace = edges.map(({ text }) => text);
  const summary =
    describeStaleRead(run, graph, cycle) ??
    describeReversedConflict(edges) ??
    `The activation order has a cycle: each of these ${String(trace.length)} activations must precede the next, and the last must precede the first.`;
  const problem: Problem = { kind: "cycle", summary, trace };
  attempts.push({ kind: "cycle", problem, edges });
  return problem;
}

/** Names the most common cause of a cycle: two instances have each used their own copy of a cell. */
function describeStaleRead(run: SimulatedRun, graph: ActivationGraph, cycle: readonly number[]): string | undefined {
  for (const [index, vertex] of cycle.entries()) {
    const reason = graph.successors[vertex]?.get(cycle[(index + 1) % cycle.length] ?? 0);
    if (reason?.kind !== "conflict" || reason.seen) continue;
    const read = reason.first.access;
    const reader = describeInstance(run, read.instance);
    const writer = describeInstance(run, reason.second.access.instance);
    const isStale = read.kind === "read" && reason.second.access.sequence < read.sequence;
    if (isStale && reader !== writer)
      return `The read of ${read.cell.name} on ${reader} missed a change on ${writer}. No order of the activations explains that in the original.`;
  }
  return undefined;
}

/** The rest of the cycle leads from the second activation of a conflict back to the first. */
function describeReversedConflict(edges: readonly CycleEdge[]): string | undefined {
  const conflict = edges.map(({ reason }) => reason).find((reason) => reason.kind === "conflict");
  if (conflict === undefined) return undefined;
  const [first, second] = [conflict.first.activation.handler, conflict.second.activation.handler];
  const other = first === second ? `another ${second}` : second;
  return `An activation of ${describeConflict(conflict, first, other)}, but the original must run the latter first.`;
}

/** Describes the two accesses of a conflict, with the given names for their activations. */
export function describeConflict(conflict: Reason & { kind: "conflict" }, first: string, second: string): string {
  const [earlier, later] = [describeAccess(conflict.first.access), describeAccess(conflict.second.access)];
  return `${first} ${earlier}, ${conflict.seen ? "before" : "without seeing that"} ${second} ${later}`;
}

/** Returns one sentence per edge. A path through external steps counts as one edge of the external order. */
function explainCycle(run: SimulatedRun, graph: ActivationGraph, cycle: readonly number[]): readonly CycleEdge[] {
  const start = cycle.findIndex((vertex) => graph.vertices[vertex]?.kind === "activation");
  const rotated = [...cycle.slice(start), ...cycle.slice(0, start), cycle[start] ?? 0];
  const edges: CycleEdge[] = [];
  let output: { readonly message: LogicalMessage; readonly from: Vertex } | undefined;
  for (let i = 0; i + 1 < rotated.length; i++) {
    const [from, to] = [rotated[i] ?? 0, rotated[i + 1] ?? 0];
    const reason = graph.successors[from]?.get(to);
    const [first, second] = [graph.vertices[from], graph.vertices[to]];
    if (reason === undefined || first === undefined || second === undefined) continue;
    if (reason.kind === "output") output = { message: reason.message, from: first };
    else if (reason.kind === "input" && output !== undefined)
      edges.push({
        from: output.from,
        to: second,
        reason,
        text: explainExternal(run, output.message, reason.message, second),
      });
    else if (reason.kind !== "time")
      edges.push({ from: first, to: second, reason, text: explainEdge(run, reason, first, second) });
  }
  return edges;
}

function explainEdge(run: SimulatedRun, reason: Reason, first: Vertex, second: Vertex): string {
  switch (reason.kind) {
    case "conflict":
      return `${explainConflict(run, reason.first, reason.second, reason.seen)} (conflict order)`;
    case "cause":
      return `${describeVertex(run, first)} and sent ${describeMessage(reason.message)}, which ${describePlace(run, second)} handled (causal order)`;
    case "channel":
      return `${reason.first.to.id} handles messages from ${reason.first.from.id} in FIFO order, and ${describeMessage(reason.first)} came before ${describeMessage(reason.second)} (channel order)`;
    case "start":
      return `${describeVertex(run, first)}, which must happen before ${describeVertex(run, second)}`;
    case "quiescence":
      return `${describeVertex(run, first)}, and at quiescence ${describeVertex(run, second)}`;
    case "restart":
      return `${describeVertex(run, first)}, and then ${describeVertex(run, second)}`;
    case "survived":
      return `${describeVertex(run, first)} and its log record survived a crash, whereas ${describeVertex(run, second)} and its record was lost`;
    case "output":
    case "time":
    case "input":
      return `${describeVertex(run, first)}, before ${describeVertex(run, second)}`;
  }
}

function explainConflict(run: SimulatedRun, first: ActivationAccess, second: ActivationAccess, seen: boolean): string {
  const [a, b] = [first.access, second.access];
  const before = `${describeActivation(run, first.activation, a.instance)} and ${describeAccess(a)}`;
  const other = describeActivation(run, second.activation, b.instance);
  const target = a.cell === b.cell ? "it" : b.cell.name;
  if (!seen) return `${before}, without seeing that ${other} and ${describeAccess(b)}`;
  return `${before}, before ${other} and ${b.kind === "read" ? `read ${target}` : `changed ${target}`}`;
}

function describeAccess({ cell, kind, value }: Access): string {
  switch (kind) {
    case "read":
      return `read ${cell.name} (${abbreviate(value)})`;
    case "write":
      return cell.aspect === "order" ? `changed ${cell.name}` : `set ${cell.name} to ${abbreviate(value)}`;
    case "commute":
      return `changed ${cell.name}`;
  }
}

function explainExternal(run: SimulatedRun, output: LogicalMessage, input: LogicalMessage, second: Vertex): string {
  const sender = output.sender === undefined ? output.from.id : describeActivation(run, output.sender, output.origin);
  return (
    `${sender} and sent ${describeMessage(output)} to ${output.to.id}; after it had arrived, ` +
    `${input.from.id} sent ${describeMessage(input)}, which ${describePlace(run, second)} handled (external order)`
  );
}

/** Names the instance that first handled a message. */
function describePlace(run: SimulatedRun, vertex: Vertex): string {
  if (vertex.kind === "external") return vertex.step.event.node.id;
  if (vertex.kind === "restart") return vertex.restart.node.id;
  const instance = vertex.activation.fragments[0]?.instance;
  return instance === undefined ? vertex.activation.node.id : describeInstance(run, instance);
}

function describeVertex(run: SimulatedRun, vertex: Vertex): string {
  if (vertex.kind === "activation") return describeActivation(run, vertex.activation);
  if (vertex.kind === "restart") return `${vertex.restart.node.id} crashed and restarted`;
  const { event, message } = vertex.step;
  return event.kind === "sent"
    ? `${event.node.id} sent ${describeMessage(message)}`
    : `${event.node.id} received ${describeMessage(message)}`;
}
