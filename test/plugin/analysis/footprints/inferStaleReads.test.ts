import type { FlowEdge } from "../../../../plugin/analysis/footprints/inferMessageFlow.ts";
import { findPath } from "../../../../plugin/analysis/footprints/inferStaleReads.ts";
import { role, freshSpan } from "../../../support/model.ts";

/** Parses an edge such as `Node.ask -> Other.told`. */
function edge(text: string): FlowEdge {
  const [from = [], to = []] = text.split(" -> ").map((end) => end.split("."));
  const [sender = "", handler = ""] = from;
  const [receiver = "", message = ""] = to;
  return {
    from: { kind: "send", role: sender, handler, effect: 0, span: freshSpan() },
    to: { role: receiver, handler: message },
  };
}

it.each<[what: string, edges: readonly string[], length: number | undefined]>([
  ["passes through another node", ["Node.ask -> Other.told", "Other.told -> Node.late"], 2],
  ["does not start at a namesake in another role", ["Node.ask -> Sink.told", "Other.ask -> Node.late"], undefined],
  ["does not end at a namesake in another role", ["Node.ask -> Other.late"], undefined],
])("searches for a path from `ask` to `late`: %s", (_, edges, length) => {
  const flow = { edges: [], hops: edges.map(edge), externals: [] };
  expect(findPath(flow, role([], []), [{ handler: "ask", effects: undefined }], ["late"])?.length).toBe(length);
});
