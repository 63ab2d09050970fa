import { listIr } from "../../../../scripts/lib/listIr.ts";
import { openInMemory } from "../../../support/openInMemory.ts";

const project = openInMemory({
  "protocol.ts": `function values(a: number) { return [\`<\${-a}>\`, a + 1, 2n, "2", "", null, /a/g]; }
    function objects({ a, ...rest }: any) { rest.n++; delete rest.b; return "c" in rest; }
    async function calls(f: any, ...all: any[]) { await f.g(...all); return new Map(); }
    function control(all: any[]) { for (const x of all) while (x) try { throw x; } catch { break; } }
    function classes() { return class Local extends Error { get size() { return 0; } run() {} }; }
    async function* unsupported(a: number) { yield a; }
    export const other = { run() {} };`,
});

it.each(["values", "objects", "calls", "control", "classes", "unsupported"])("prints %s", (name) => {
  expect(listIr(project, name).join("\n")).toMatchSnapshot();
});

it("selects every function of a name, however deeply it is nested", () => {
  expect(listIr(project, "run")).toHaveLength(2);
  expect(listIr(project, "missing")).toEqual([]);
});

it("prints whole modules without a name", () => {
  expect(listIr(project)).toEqual([expect.stringContaining("closure function values(a)")]);
});
