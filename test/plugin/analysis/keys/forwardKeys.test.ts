import { keyReachesForward } from "../../../../plugin/analysis/keys/forwardKeys.ts";
import type { RouteTerm } from "../../../../plugin/analysis/keys/keyTerms.ts";
import type { Forward } from "../../../../plugin/model/component.ts";
import type { LocalUse } from "../../../../plugin/model/effect.ts";
import type { Handler } from "../../../../plugin/model/protocol.ts";
import type { Span } from "../../../../plugin/model/span.ts";
import { column, handler, localUse as use, region, sender } from "../../../support/model.ts";
import { operatorNamed } from "../../../support/operators.ts";

const at = (start: number, end: number): Span => ({
  file: "protocol.ts",
  start,
  end,
  line: 1,
  column: start,
  endLine: 1,
  endColumn: end,
});

function put(seesPayload: boolean): Handler {
  const sketch = handler("put", { columns: ["id"] });
  if (sketch.body === undefined) throw new Error("A handler of an internal role has a body.");
  const position = { follows: false, isNested: false, isTail: false, isPinned: false, seesPayload };
  const root = region("block", [], {
    span: at(5, 95),
    children: [region("statement", [], { span: INSIDE, position })],
  });
  return { ...sketch, span: at(0, 100), body: { ...sketch.body, root } };
}

function forward(span: Span, ...live: readonly LocalUse[]): Forward {
  return { name: "put#1", handler: "put", from: "main", region: span, effects: [], live, hoisted: [] };
}

const INSIDE = at(40, 50);
const HIDDEN = put(false);
const [id, both] = [
  column("order", "id") as RouteTerm,
  {
    kind: "pure",
    op: operatorNamed("`${}/${}`"),
    args: [column("order", "id"), column("n")],
    injective: false,
  } as const,
];

describe("keyReachesForward", () => {
  it("accepts any column if the payload is in scope", () => {
    expect(keyReachesForward(put(true), forward(INSIDE), both)).toBe(true);
    expect(keyReachesForward(HIDDEN, forward(INSIDE), both)).toBe(false);
  });

  it("accepts columns of captured values", () => {
    const order = use("order", { term: column("order") });
    expect(keyReachesForward(HIDDEN, forward(INSIDE, order), id)).toBe(true);
    expect(keyReachesForward(HIDDEN, forward(INSIDE, order), both)).toBe(false);
    expect(keyReachesForward(HIDDEN, forward(INSIDE, use("x", { term: column("order", "n") })), id)).toBe(false);
    expect(keyReachesForward(HIDDEN, forward(INSIDE, use("m", { binding: "payload" })), both)).toBe(true);
    expect(keyReachesForward(HIDDEN, forward(INSIDE, use("m", {})), both)).toBe(false);
  });

  it("accepts the sender, which every forward carries", () => {
    expect(keyReachesForward(HIDDEN, forward(INSIDE), sender as RouteTerm)).toBe(true);
  });
});
