import { applySource, textAt } from "../../../../support/protocolInMemory.ts";

const MAP = "private table = new Map<string, string>();";

it.each([
  [
    "more of `table` than the entry for one key",
    "this.table.keys()",
    `${MAP}
    @On() put(m: Entry, from: Ref<Client>): void { const id = String(this.next++); this.table.set(id, m.text); from.told({ id }); }
    @On() ack(m: Entry): void { for (const id of this.table.keys()) if (id <= m.id) this.table.delete(id); }`,
  ],
  [
    "not a `Map` or `Set` that starts empty",
    "this.table[m.id]",
    `private table: Record<string, string> = {};
    @On() put(m: Entry, from: Ref<Client>): void { const id = String(this.next++); this.table[id] = m.text; from.told({ id }); }
    @On() ack(m: Entry): void { if (this.table[m.id]) delete this.table[m.id]; }`,
  ],
  [
    "separate declarations of `@Determines`",
    "this.table.set(m.id, m.text)",
    `${MAP}
    @Determines("id", "text") @On() put(m: Entry, from: Ref<Client>): void { from.told({ id: String(this.next++) }); this.table.set(m.id, m.text); }
    @Determines("id", "text") @On() ack(m: Entry): void { this.table.set(m.id, m.text); }`,
  ],
])("labels a refused table with %s", (label, at, members) => {
  const { protocol, diagnostics } = applySource(
    `import { Determines } from "riven";
    interface Entry { id: string; text: string }
    @Role({ external: true }) export abstract class Client { abstract told(m: { id: string }): void; }
    @Role() export class Desk { private next = 0; ${members} }`,
    `plan(Desk, { collector: { moves: ["ack", "table"] } })`,
  );
  expect(diagnostics.map(({ span }) => textAt(protocol, span))).toEqual([at]);
  expect(diagnostics[0]?.label).toContain(label);
});

it.each([
  ["", ["this uses the timer without waiting for a forwarded entry"]],
  ["if (!this.table.has(m.id)) return;", []],
])("decides a timer that a direct handler arms after `%s`", (gate, labels) => {
  const { diagnostics } = applySource(
    `@Role({ external: true }) export abstract class Client { abstract told(m: { id: string }): void; }
    @Role() export class Desk {
      private next = 0; ${MAP}
      private readonly timers = timers<"expiry">();
      @On() put(m: { text: string }, from: Ref<Client>): void { const id = String(this.next++); this.table.set(id, m.text); from.told({ id }); }
      @On() arm(m: { id: string }): void { ${gate} this.timers.expiry.set(5, m.id); }
      @After("expiry") expire(id: string): void { this.table.delete(id); }
    }`,
    `plan(Desk, { collector: { moves: ["arm", "expire", "table"] } })`,
  );
  expect(diagnostics.filter(({ severity }) => severity === "error").map(({ label }) => label)).toEqual(labels);
});
