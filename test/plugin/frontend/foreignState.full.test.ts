/** Volatile state may hold any object, unless a plan moves or partitions the role. */
import { compileProject } from "../../../plugin/pipeline.ts";
import { verifySystem, type Workload } from "../../../tools/verify/index.ts";
import { removeScratchFolder } from "../../support/fixtures.ts";
import { loadGenerated } from "../../support/generatedClients.ts";
import { openInMemory } from "../../support/openInMemory.ts";

afterAll(removeScratchFolder);

const FRONT = "front: { into: 2, ahead: { put: (m) => weigh(m.id) } }";

function compile(members: string, body: string, components?: string) {
  const protocol = `import { Ask, Durable, pure, Role, type Ref } from "riven";
    export const weigh = pure((id: string): number => id.length);
    interface Store { has(key: object): boolean; add(key: object): unknown }
    class Session { close(): void {} }
    @Role({ external: true }) export abstract class Client {}
    @Role() export class Server {
      ${members}
      @Ask() async put(m: { id: string }): Promise<unknown> { const weight = weigh(m.id); ${body} }
    }`;
  const plan = `import { plan } from "riven"; import { Server, weigh } from "./protocol.ts";
    export default plan(Server, { ${components ?? ""} });`;
  const files = { "protocol.ts": protocol, ...(components !== undefined && { "riven.plan.ts": plan }) };
  const result = compileProject(openInMemory(files));
  const errors = result.diagnostics.filter(({ severity }) => severity === "error");
  return { files, result, errors, codes: errors.map(({ code }) => code) };
}

const SEEN = "private readonly seen = new WeakSet<object>(); private last: object = {};";
const USE = "const isKnown = this.seen.has(this.last); this.seen.add((this.last = m));";

it.each([
  [SEEN, "RVN122"],
  ["private readonly bytes = new DataView(new ArrayBuffer(8));", "RVN122"],
  ["private readonly sessions = new Map<Session, number>();", "RVN126"],
])("admits `%s`, except under a partitioning", (members, code) => {
  expect(compile(members, "return weight;").codes).toEqual([]);
  expect(compile(members, "return weight;", FRONT).result.diagnostics).toEqual([]);
  expect(compile(members, "return weight;", `${FRONT}, main: { by: "id", into: 2 }`).codes).toContain(code);
});

it.each([
  ["@Durable() private readonly seen = new WeakSet<object>();", "RVN122"],
  ["constructor(private readonly seen: WeakSet<object>) {}", "RVN122"],
  ["private readonly cells = new Set<{ x: number }>();", "RVN126"],
  ["private readonly both: [WeakSet<object>, Set<Ref<Client>>] = [new WeakSet(), new Set()];", "RVN125"],
  // No handler needs to use the foreign object: the runtime would miss a write through any volatile field.
  [`${SEEN} @Durable() private readonly rows = new Map<string, { n: number }>();`, "RVN195"],
])("refuses `%s` behind a front too", (members, code) => {
  expect(compile(members, "return weight;", FRONT).codes).toEqual([code]);
});

it.each([
  ["by its type", SEEN, `${USE} return [isKnown, weight];`],
  [
    "behind an interface",
    "private readonly seen: Store = new WeakSet(); private last: object = {};",
    `${USE} return [isKnown, weight];`,
  ],
  [
    "that alone orders the requests",
    "private readonly bytes = new DataView(new ArrayBuffer(8));",
    "this.bytes.setUint8(0, this.bytes.getUint8(0) * 3 + weight); return this.bytes.getUint8(0);",
  ],
  [
    "beside frozen durable data",
    `${SEEN} @Durable() private readonly rows = new Map<string, { readonly n: number }>();`,
    `const row = this.rows.get(m.id) ?? { n: 0 }; await new Promise((resolve) => setTimeout(resolve, 1));
     this.seen.add(row); this.rows.set(m.id, (this.last = { n: row.n + weight })); return row.n;`,
  ],
])("verifies a front with a foreign object %s", async (name, members, body) => {
  const { files, result, errors } = compile(members, body, FRONT);
  expect(errors).toEqual([]);
  const fixture = { name: `foreign-${name.replaceAll(" ", "-")}`, files };
  const { workloads, rewritten } = await loadGenerated(fixture, { ...result, schema: result.schema, errors });
  const { violations, coverage, reach } = verifySystem({
    ...(workloads[0] as Workload),
    rewritten,
    seeds: 10,
    faults: true,
  });
  expect(violations).toEqual([]);
  expect(reach.handlers.filter(({ failures }) => failures > 0)).toEqual([]);
  expect(coverage.channels.predicted).toBeGreaterThan(0);
});
