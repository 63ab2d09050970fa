import { inferMessageFlow } from "../../../plugin/analysis/footprints/inferMessageFlow.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import { readProtocol } from "../../../plugin/frontend/read/readProtocol.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { receives } from "../../../runtime/system/targets.ts";
import { ClientInput } from "../../../runtime/host/clientInput.ts";
import { checkFixture, loadBoth, readFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { messageTo } from "../../support/messages.ts";

const protocol = readProtocol(
  openInMemory({
    "protocol.ts": `
      import { On, peer, Role } from "riven";
      const Op = { Add: "item/add", Drop: "item/drop" } as const;
      enum Colour { Red = "r", Green = "g" }
      type Change = { op: typeof Op.Add; item: string } | { op: typeof Op.Drop; name: string };
      type Light = { colour: Colour.Red; since: number } | { colour: Colour.Green };
      type Outcome = { kind: "reply"; ok: true; id: string; value: 1 } | { kind: "reply"; ok: false; id: string } | { kind: "nudge" };

      @Role() export class Shelf {
        private readonly items = new Set<string>();
        private readonly log: Change[] = [];
        @On() change(m: Change): void { if (m.op === Op.Add) this.items.add(m.item); else this.items.delete(m.name); }
        @On() record(m: Change): void { this.log.push(m); }
        @On() signal(m: { inner: { light: Light } }): void { if (m.inner.light.colour !== Colour.Red) this.items.clear(); }
        @On() optional(m: { light?: Light }): void { if (m.light?.colour !== Colour.Red) this.items.clear(); }
        @On() settle(m: Outcome): void { if (m.kind === "reply") this.items.add(m.id); }
      }

      @Role() export class Clerk {
        private readonly shelf = peer(() => Shelf);
        private last: Change = { op: Op.Add, item: "" };
        @On() literal(m: { item: string }): void { this.shelf.change({ op: Op.Add, item: m.item }); }
        @On() either(m: { x: boolean }): void { this.shelf.change(m.x ? { op: Op.Add, item: "" } : { op: Op.Drop, name: "" }); }
        @On() stored(): void { this.shelf.change(this.last); }
        @On() relay(m: Change): void { if (m.op === Op.Drop) this.last = { ...m }; this.shelf.change(m); }
      }`,
  }),
);

const shelf = protocol.roles.find(({ name }) => name === "Shelf")?.handlers ?? [];

afterAll(removeScratchFolder);

describe("the variants of a handler", () => {
  it("exist where a handler branches on a required discriminant", () => {
    expect(shelf.map(({ name }) => name).sort()).toEqual([
      "change:item_add",
      "change:item_drop",
      "optional",
      "record",
      "settle:nudge",
      "settle:reply",
      "signal:Green",
      "signal:Red",
    ]);
  });

  it("have the columns that all their members share", () => {
    const columnsOf = (handler: string): readonly string[] | undefined =>
      shelf.find(({ name }) => name === handler)?.payload?.columns.map(({ path }) => path.join("."));
    expect(columnsOf("change:item_drop")).toEqual(["op", "name"]);
    expect(columnsOf("signal:Red")).toEqual(["inner", "inner.light", "inner.light.colour", "inner.light.since"]);
    expect(columnsOf("settle:reply")).toEqual(["kind", "ok", "id"]);
  });

  it.each([
    ["literal", ["change:item_add"]],
    ["either", ["change:item_add", "change:item_drop"]],
    ["stored", ["change:item_add", "change:item_drop"]],
    ["relay:item_add", ["change:item_add"]],
    ["relay:item_drop", ["change:item_drop"]],
  ])("are reached by the send in %s only if its payload may be theirs", (sender, receivers) => {
    const { edges } = inferMessageFlow(protocol);
    const reached = edges.filter(({ from }) => from.kind === "send" && from.handler === sender);
    expect(reached.map(({ to }) => to.handler).sort()).toEqual(receivers);
  });

  it("are no messages of their own, and refuse the payload of another variant", async () => {
    const fixture = readFixture("variants-in-an-envelope");
    const { system, rewritten } = await loadBoth(fixture, checkFixture(fixture));
    const deployment = deploy(system, { rewritten });
    const store = deployment.roles.get("Store");
    const clock = deployment.instances.find(({ component }) => component === "clock");
    const from = deployment.nodes.find(({ role }) => role === "Caller");
    if (store === undefined || clock === undefined || from === undefined) throw new Error("The fixture has changed.");
    expect(["receive", "receive:Tick"].map((name) => receives(store, name))).toEqual([true, false]);
    const problemOf = (body: object): string | undefined =>
      new ClientInput(deployment, store, clock, false).findProblem(
        messageTo(clock, "receive:Tick", from, { id: 1, body }),
      );
    expect(problemOf({ kind: 2 })).toBeUndefined();
    expect(problemOf({ kind: 1, name: "key" })).toBe("it is of another variant");
  });
});

it("lets a variant decide a further discriminant, if all of its members agree on it", () => {
  const source = `import { On, Role } from "riven";
    type Op = { of: "text"; type: "insert" } | { of: "text"; type: "delete" } | { of: "meta"; type: "set" } | { of: "meta"; type: "delete" };
    @Role() export class Doc {
      private text = 0; private meta = 0;
      @On() apply(m: Op): void { const by = m.type === "delete" ? -1 : 1; if (m.of === "text") this.text += by; else this.meta += by; }
    }`;
  const [doc] = readProtocol(openInMemory({ "protocol.ts": source })).roles;
  const written = doc?.handlers.map(({ name, body }) => [
    name,
    body?.effects.map((one) => "cell" in one && one.cell.field),
  ]);
  expect(Object.fromEntries(written ?? [])).toEqual({
    "apply:insert": ["text"],
    "apply:set": ["meta"],
    "apply:delete": ["text", "meta"],
  });
});
