import { keyReachesForward } from "../../../../plugin/analysis/keys/forwardKeys.ts";
import type { RouteTerm } from "../../../../plugin/analysis/keys/keyTerms.ts";
import type { Forward } from "../../../../plugin/model/component.ts";
import type { LocalUse } from "../../../../plugin/model/effect.ts";
import type { Handler } from "../../../../plugin/model/protocol.ts";
import type { Span } from "../../../../plugin/model/span.ts";
import { column, handler, region, sender } from "../../../support/model.ts";

const at = (start: number, end: number): Span => ({
  file: "protocol.ts",
  start,
  end,
  line: 1,
  column: start,
  endLine: 1,
  endColumn: end,
});

/**
 * Builds a handler that spans offsets 0 to 100, with a payload called `name` and a block that declares the given names.
 */
function put(name: string, declares: readonly string[] = []): Handler {
  const sketch = handler("put", { columns: ["id"] });
  const { payload, body } = sketch;
  if (payload === undefined || body === undefined) throw new Error("A message has both.");
  const other = region("block", [], { span: at(10, 20), declares: [name] });
  const inner = region("block", [], { span: at(30, 60), declares });
  const root = region("block", [], { span: at(5, 95), children: [other, inner] });
  return { ...sketch, span: at(0, 100), payload: { ...payload, name }, body: { ...body, root } };
}

function use(name: string, more: Partial<LocalUse>): LocalUse {
  return { name, binding: "variable", columns: undefined, type: "string", term: undefined, ...more };
}

function forward(span: Span, ...live: readonly LocalUse[]): Forward {
  return { name: "put#1", handler: "put", from: "main", region: span, effects: [], live, hoisted: [] };
}

const INSIDE = at(40, 50);
const HIDDEN = put("m", ["m"]);
const [id, both] = [
  column("order", "id") as RouteTerm,
  { kind: "pure", name: "`${}/${}`", args: [column("order", "id"), column("n")], injective: false } as const,
];

describe("keyReachesForward", () => {
  it("accepts any column if the payload is in scope", () => {
    expect(keyReachesForward(put("m"), forward(INSIDE), both)).toBe(true);
    expect(keyReachesForward(put("m", ["other"]), forward(INSIDE), both)).toBe(true);
    expect(keyReachesForward(HIDDEN, forward(INSIDE), both)).toBe(false);
    expect(keyReachesForward(put("m"), forward(at(200, 210)), both)).toBe(false);
    for (const pattern of ["{ order }", "[a]", "{order}"]) {
      expect(keyReachesForward(put(pattern), forward(INSIDE), both)).toBe(false);
    }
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
