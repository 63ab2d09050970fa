/** An object that the handler created, and that a handler changes, must not be stored downstream, under any alias or inside any container. */
import { inferSlices } from "../../../../plugin/analysis/slicing/inferSlices.ts";
import { inferEffectFootprint } from "../../../../plugin/analysis/footprints/inferFootprints.ts";
import { handlerOf, readSource, roleOf, textAt } from "../../../support/protocolInMemory.ts";
import { codesOf } from "../../../support/serverFixture.ts";

const OWNED = ["votes", "done", "log"];

/**
 * The code after `const entry = …`. The blocker is `stored-copy` wherever `entry` or an object inside it would be
 * stored.
 */
const CASES: readonly (readonly [body: string, found: readonly string[]])[] = [
  // Together with another captured object.
  [
    "for (const o of this.open) this.done.add(o); this.log.set(m.n, entry);",
    ["for (const o of this.open) this.done.add(o);", "stored-copy"],
  ],
  // One name for two variables.
  [
    "{ const one = entry; this.log.set(m.n, one); } { const one = m.id; this.done.add(one); }",
    ["{ const one = m.id; this.done.add(one); }", "stored-copy"],
  ],
  // Through function parameters.
  ["if (this.put(m.n, entry)) this.done.add(m.id);", ["this.done.add(m.id);", "stored-copy"]],
  [
    "if ([entry].some((one) => { this.log.set(m.n, one); return true; })) this.done.add(m.id);",
    ["this.done.add(m.id);", "stored-copy"],
  ],
  [
    "const put = (one: Entry): boolean => { this.log.set(m.n, one); return true; }; if (put(entry)) this.done.add(m.id);",
    ["this.done.add(m.id);", "no-data"],
  ],
  [
    "const put = (one: Entry): string[] => { this.log.set(m.n, one); return [m.id]; }; for (const x of put(entry)) this.done.add(x);",
    ["this.done.add(x);", "no-data"],
  ],
  [
    "if (((one: Entry): boolean => { this.log.set(m.n, one); return true; })(entry)) this.done.add(m.id);",
    ["this.done.add(m.id);", "stored-copy"],
  ],
  ["const put = (one: Entry): void => { this.log.set(m.n, one); }; put(entry);", ["no-data"]],
  // In a collection.
  ["const all: Entry[] = []; all.push(entry); for (const one of all) this.log.set(m.n, one);", ["stored-copy"]],
  [
    "const all: string[][] = []; all.push(entry.acks); for (const acks of all) this.log.set(m.n, { value: m.id, acks });",
    ["stored-copy"],
  ],
  [
    "const all: Entry[] | string[] = []; all.push(entry as never); for (const one of all) this.log.set(m.n, one as Entry);",
    ["stored-copy"],
  ],
  // Strings and numbers are safe, wherever they come from and wherever they are stored.
  ...[
    "const n = entry.acks.length; for (const p of this.members) this.log.set(n, { value: p.id, acks: [] });",
    "for (const id of [m.id]) { const n = [entry.acks.length].filter((x) => x > 1).length; this.log.set(n, { value: id, acks: [] }); }",
    "const ids: string[] = []; ids.push(entry.value); this.log.set(m.n, { value: m.id, acks: ids });",
    "const ids: string[] = []; const same: readonly string[] = ids; ids.push(entry.value); this.votes.set(m.id, new Set(same));",
    "const one = this.log.get(m.n); if (one !== undefined) one.value = entry.value;",
  ].map((body) => [body, [body]] as const),
];

const leader = ([body]: (typeof CASES)[number], i: number): string => `@Role() export class Leader${String(i)} {
  private readonly votes = new Map<string, Set<string>>();
  private readonly done = new Set<string>();
  private readonly log = new Map<number, Entry>();
  @On() amend(m: { n: number }): void { const found = this.log.get(m.n); if (found !== undefined) found.value = ""; }
  private readonly open = new Set<string>();
  private epoch = 0;
  private readonly members = peers(() => Member);
  @On() go(m: { id: string; n: number; value: string }, from: Ref<Client>): void {
    const entry: Entry = { value: m.value, acks: [from.id] }; this.epoch += entry.acks.length; ${body}
  }
  @On() touch(m: { id: string }): void { this.open.add(m.id); }
  private put(n: number, one: Entry): boolean { this.log.set(n, one); return true; }
}`;

const { protocol } = readSource(`
interface Entry { value: string; acks: string[] }
@Role({ external: true }) export abstract class Client { abstract heard(m: { id: string }): void; }
@Role() export class Member { @On() tell(m: { id: string }): void {} }
${CASES.map(leader).join("\n")}`);

test.each(CASES.map(([body, found], i) => [body, found, i] as const))("%s", (_, found, i) => {
  const role = roleOf(protocol, `Leader${String(i)}`);
  const handler = handlerOf(role, "go");
  const effects = (handler.body?.effects ?? []).filter((effect) =>
    OWNED.includes(inferEffectFootprint(effect).writes?.field ?? ""),
  );
  const { slices, refused } = inferSlices(
    protocol,
    role,
    handler,
    effects.map(({ id }) => id),
    OWNED,
  );
  expect([
    ...slices.map(({ region }) => textAt(protocol, region.span)),
    ...refused.map(({ blocker }) => blocker.kind),
  ]).toEqual(found);
});

it.each([
  ["{ n: number }[]", "[{ n: this.n }]", "push({ n: 0 })"],
  ["Map<string, { n: number }>", "new Map([[m.key, { n: this.n }]])", "delete(m.key)"],
])("refuses to append a copy of a `%s` that a handler later changes", (type, batch, change) => {
  const members = `private n = 0; private readonly batches: ${type}[] = [];
    @On() put(m: { key: string }): void {
      const batch = ${batch}; this.n += JSON.stringify(batch).length + m.key.length; this.batches.push(batch);
    }
    @On() amend(m: { key: string }, from: Ref<Client>): void { this.batches[0]?.${change}; from.got({ text: m.key }); }`;
  expect(codesOf(members, '{ out: { moves: ["batches", "amend"], hold: true } }')).toEqual(["RVN205"]);
});
