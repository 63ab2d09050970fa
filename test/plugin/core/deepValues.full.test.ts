/** A value that one server has received must be encodable again, or a rewrite could separate the exception from the code that it skips. */
import { checkFixture, loadBoth, removeScratchFolder } from "../../support/fixtures.ts";
import { receivedBy, runScript, type ScriptedMessage } from "../../support/scriptedClients.ts";

afterAll(removeScratchFolder);

function store(name: string, send: string, plan: string) {
  const files = {
    "protocol.ts": `import { On, peer, pure, Role, type Ref } from "riven";
interface Row { id: string; doc: unknown }
type Tree = Tree[];
const parseTree = pure((text: string): Tree => JSON.parse(text) as Tree);
const reviveTree = pure((text: string): Tree => JSON.parse(text, (_, value: unknown) => value) as Tree);
const reviveList = pure((text: string): number[] => [...new Proxy([text.length], {})]);
const reviveRecord = pure((text: string): { n: number } => {
  let more: unknown = [];
  for (let i = 0; i < text.length; i += 2) more = [more];
  const record = { ...new Proxy({ n: 1, more }, {}) };
  return record;
});
@Role({ external: true }) export abstract class Client {
  abstract snapshot(m: { rows: Row[] }): void;
  abstract status(m: { epoch: number }): void;
}
@Role() export class Gateway {
  private readonly store = peer(() => Store);
  @On() upload(m: { id: string; json: string }, _from: Ref<Client>): void { this.store.put({ id: m.id, doc: JSON.parse(m.json) }); }
}
@Role() export class Store {
  private epoch = 0;
  private readonly rows = new Map<string, Row>();
  @On() put(m: Row, _from: Ref<Gateway>): void { this.rows.set(m.id, { id: m.id, doc: m.doc }); }
  @On() seal(m: { epoch: number }, from: Ref<Client>): void { this.epoch = m.epoch; ${send} }
  @On() get(_m: { id: string }, from: Ref<Client>): void { from.status({ epoch: this.epoch }); }
}`,
    "run.ts": `import { instances, system } from "riven/runtime";
import { Client, Gateway, Store } from "./protocol.ts";
class Driver extends Client { request(): undefined {} snapshot(): undefined {} status(): undefined {} }
export default system({ name: "deep", roles: [instances(Store, 1), instances(Gateway, 1)], clients: { driver: Driver } });`,
    "riven.plan.ts": `import { plan } from "riven";
import { Store } from "./protocol.ts";
export default [plan(Store, ${plan})];`,
  };
  return { name, files };
}

const PARTITIONED = '{ main: { by: "id", into: 3 } }';

it.each([
  ["sealed", "from.snapshot({ rows: [...this.rows.values()].sort((a, b) => (a.id < b.id ? -1 : 1)) });", PARTITIONED],
  ["repeated", "for (const row of this.rows.values()) from.snapshot({ rows: [row] });", PARTITIONED],
  [
    "moved",
    'const row = this.rows.get("a"); if (row) from.snapshot({ rows: [row] });',
    '{ docs: { moves: ["put", "rows"], hold: true } }',
  ],
])("a %s send of a stored document behaves like the original at every depth", async (name, send, plan) => {
  const fixture = store(name, send, plan);
  const checked = checkFixture(fixture);
  expect(checked.errors).toEqual([]);
  const { system, rewritten } = await loadBoth(fixture, checked);
  for (const depth of [198, 199, 200, 214, 215, 216]) {
    const script: readonly ScriptedMessage[] = [
      ["c", "Gateway.upload", { id: "a", json: "[".repeat(depth) + "]".repeat(depth) }],
      ["c", "Store.seal", { epoch: 7 }],
      ...["a", "b", "c", "d", "e"].map((id) => ["c", "Store.get", { id }] as const),
    ];
    const original = receivedBy(runScript(system, undefined, script), "c");
    expect(original.at(-1)).toEqual(["status", { epoch: 7 }]);
    expect(receivedBy(runScript(system, rewritten, script), "c")).toEqual(original);
  }
});

describe("a value whose depth only a text limits", () => {
  const TEXT = '"[".repeat(300) + "]".repeat(300)';
  const TO_EACH = "for (const id of this.rows.keys()) from.snapshot({ rows: [{ id, doc }] });";
  const MOVED = '{ out: { moves: ["seal -> Client.snapshot"] } }';
  const once = (doc: string): string => `from.snapshot({ rows: [{ id: "a", doc: ${doc} }] });`;

  it.each([
    ["parsed", `const doc: unknown = JSON.parse(${TEXT});`],
    ["part", `const [doc] = JSON.parse(${TEXT}) as unknown[];`],
    ["analysed", `const doc = parseTree(${TEXT});`],
    ["unanalysed", `const doc = reviveTree(${TEXT});`],
    ["undeclared", `const doc = reviveRecord(${TEXT});`],
    ["undeclared-clone", `const doc = structuredClone(reviveRecord(${TEXT}));`],
    ["undeclared-spread", `const doc = { ...reviveRecord(${TEXT}) };`],
    ["undeclared-values", `const doc = Object.values(reviveRecord(${TEXT}));`],
  ])("cannot be sent once for each entry (%s)", (name, declaration) => {
    const { errors } = checkFixture(store(name, `${declaration} ${TO_EACH}`, PARTITIONED));
    expect(errors.map(({ code }) => code)).toEqual(["RVN337"]);
  });

  it("cannot be built after a forward by a function that is not analysed", () => {
    const { errors } = checkFixture(store("revived", once(`reviveTree(${TEXT})`), MOVED));
    expect(errors.map(({ code }) => code)).toEqual(["RVN205"]);
  });

  it.each([
    ["text", `const doc = String(JSON.parse("1")); ${TO_EACH}`, PARTITIONED],
    ["flat", `const doc = reviveList("1"); ${TO_EACH}`, PARTITIONED],
    ["declared", `const doc = { n: reviveRecord(${TEXT}).n }; ${TO_EACH}`, PARTITIONED],
    ["moved-parsed", `const doc: unknown = JSON.parse(${TEXT}); ${once("doc")}`, MOVED],
    ["moved-analysed", once(`parseTree(${TEXT})`), MOVED],
    ["once", `const doc: unknown = JSON.parse(${TEXT}); ${once("doc")}`, PARTITIONED],
  ])("leaves the rewrite equal to the original (%s)", async (name, send, plan) => {
    const fixture = store(name, send, plan);
    const checked = checkFixture(fixture);
    expect(checked.errors).toEqual([]);
    const { system, rewritten } = await loadBoth(fixture, checked);
    const script: readonly ScriptedMessage[] = [
      ["c", "Gateway.upload", { id: "a", json: "1" }],
      ["c", "Store.seal", { epoch: 7 }],
      ...["a", "b", "c", "d", "e"].map((id) => ["c", "Store.get", { id }] as const),
    ];
    const original = receivedBy(runScript(system, undefined, script), "c");
    expect(receivedBy(runScript(system, rewritten, script), "c")).toEqual(original);
  });
});
