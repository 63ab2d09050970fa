/** Tests which statements move out of a handler together with their state, and why others cannot. */
import type { Exact } from "../../../../plugin/model/exact.ts";
import { inferSlices, smallestStatements, type SliceBlocker } from "../../../../plugin/analysis/slicing/inferSlices.ts";
import { inferEffectFootprint } from "../../../../plugin/analysis/footprints/inferFootprints.ts";
import type { Effect } from "../../../../plugin/model/effect.ts";
import type { Handler, Protocol, Role } from "../../../../plugin/model/protocol.ts";
import { handlerOf, readSource, roleOf, textAt } from "../../../support/protocolInMemory.ts";
import { CASES } from "./sliceCases.ts";

const OWNED = ["votes", "done", "log", "timers.expire"];

interface PrintedSlice {
  readonly text: string;
  readonly live: readonly string[];
  readonly hoisted: readonly string[];
  readonly whole: boolean;
}

interface Read {
  readonly protocol: Protocol;
  readonly role: Role;
  readonly handler: Exact<Handler>;
}

/** Reads a role that has the handler `go`. */
function readGo(body: string, members = ""): Read {
  const { protocol } = readSource(`@Role({ external: true }) export abstract class Client {
  abstract decided(m: { id: string; n?: number }): void;
  abstract heard(m: { id: string }): void;
}
@Role() export class Member { @On() tell(m: { id: string; n: number }): void { void m; } }
@Role() export class Leader {
  private readonly votes = new Map<string, Set<string>>();
  private readonly done = new Set<string>();
  private readonly log = new Map<number, { value: string; acks: string[] }>();
  @On() amend(m: { n: number }): void { const found = this.log.get(m.n); if (found !== undefined) found.value = ""; }
  private readonly journal = journal<{ id: string }>();
  private readonly timers = timers<"expire">();
  private next = 0;
  private epoch = 0;
  private readonly open = new Set<string>();
  private readonly clients = peers(() => Client);
  private readonly members = peers(() => Member);
  ${body}
  @After("expire") expired(id: string): void { this.votes.delete(id); }
  @On() touch(m: { id: string }): void { this.epoch += 1; this.open.add(m.id); this.next += 1; this.done.add(m.id); this.log.clear(); this.journal.append({ id: m.id }); }
  ${members}
}`);
  const role = roleOf(protocol, "Leader");
  // A second module checks that spans are resolved in the right file.
  const modules = protocol.modules.flatMap((module) => [{ ...module, file: "other.ts", text: "no code" }, module]);
  return { protocol: { ...protocol, modules }, role, handler: handlerOf(role, "go") };
}

/** Slices `go` by its effects on `owned` and its sends of `decided` and `tell`. */
function sliceHandler(
  body: string,
  members = "",
  owned = OWNED,
): { slices: readonly PrintedSlice[]; refused: readonly string[] } {
  const { protocol, role, handler } = readGo(body, members);
  const moves = (effect: Effect): boolean =>
    effect.kind === "send"
      ? ["decided", "tell"].includes(effect.message)
      : owned.includes(inferEffectFootprint(effect).writes?.field ?? "");
  const effects = (handler.body?.effects ?? []).filter(moves).map(({ id }) => id);
  const { slices, refused } = inferSlices(protocol, role, handler, effects, owned);
  return {
    slices: slices.map(({ region, live, hoisted, whole }) => ({
      text: textAt(protocol, region.span).replace(/\s+/g, " "),
      live: live.map(({ name, columns }) => [name, ...(columns ?? [])].join(" ")),
      hoisted: hoisted.map(({ name, operand }) => `${name} = ${textAt(protocol, operand.span)}`),
      whole,
    })),
    refused: refused.map(({ blocker }) => nameBlocker(protocol, blocker)),
  };
}

function nameBlocker(protocol: Protocol, blocker: SliceBlocker): string {
  return blocker.kind === "mixed"
    ? `mixes ${blocker.owned} and ${blocker.other}: ${textAt(protocol, blocker.operand.span)}`
    : blocker.kind;
}

const COUNT = `const voters = this.votes.get(m.id) ?? new Set<string>(); this.votes.set(m.id, voters.add(from.id));`;
const GO = "@On() go(m: { id: string; n: number; value: string }, from: Ref<Client>): void";

describe("slices with state", () => {
  it("moves a whole handler even if it may throw", () => {
    const body = `${COUNT} if (voters.size < BigInt(m.id)) return; this.clients.at(m.id).decided({ id: m.id });`;
    expect(sliceHandler(`${GO} { ${body} }`)).toMatchObject({
      slices: [{ text: `{ ${body} }`.slice(2, -2), whole: true }],
    });
  });

  it("moves the tail of a handler, including early returns, as one slice", () => {
    const rest = `${COUNT} if (this.done.has(m.id)) return; if (voters.size >= this.members.size) { this.done.add(m.id); this.clients.at(m.id).decided({ id: m.id }); }`;
    expect(sliceHandler(`${GO} { this.epoch += 1; ${rest} }`)).toEqual({
      slices: [{ text: rest, live: ["m id"], hoisted: [], whole: false }],
      refused: [],
    });
  });

  it("leaves guards on upstream state in place, and hoists reads of upstream state", () => {
    const { slices } = sliceHandler(
      `${GO} { if (this.open.has(m.id)) { this.done.add(m.id); from.decided({ id: m.id, n: this.epoch }); } }`,
    );
    expect(slices).toEqual([
      {
        text: "this.done.add(m.id); from.decided({ id: m.id, n: this.epoch });",
        live: ["m id"],
        hoisted: ["epoch = this.epoch"],
        whole: false,
      },
    ]);
  });

  it("splits an expression that reads state of both components", () => {
    const { slices } = sliceHandler(
      `${GO} { from.decided({ id: m.id, n: this.done.size + this.epoch }); this.epoch += 1; }`,
    );
    expect(slices).toMatchObject([{ hoisted: ["epoch = this.epoch"], live: ["m id"] }]);
  });

  it("moves loops over configuration and over downstream state", () => {
    const loops = `this.done.add(m.id); for (const p of this.members) p.tell({ id: m.id, n: 1 }); for (const id of this.done) this.clients.at(id).decided({ id });`;
    expect(sliceHandler(`${GO} { this.epoch += 1; ${loops} }`).slices).toMatchObject([{ text: loops }]);
  });

  it("slices inside a helper with one caller, and moves calls to a helper with several", () => {
    const helper = `private note(id: string): void { if (this.done.has(id)) return; this.done.add(id); }`;
    expect(sliceHandler(`${GO} { this.note(m.id); this.epoch += 1; }`, helper).slices).toMatchObject([
      { text: "this.note(m.id);" },
    ]);
    const again = `${helper} @On() other(m: { id: string }): void { this.note(m.id); }`;
    expect(sliceHandler(`${GO} { this.epoch += 1; this.note(m.id); }`, again).slices).toMatchObject([
      { text: "this.note(m.id);" },
    ]);
    const mixed = `private note(id: string): void { this.epoch += 1; if (this.done.has(id)) return; this.done.add(id); }`;
    expect(sliceHandler(`${GO} { this.note(m.id); this.next += 1; }`, mixed).slices).toMatchObject([
      { text: "if (this.done.has(id)) return; this.done.add(id);", live: ["id"] },
    ]);
  });

  it("moves timers that the downstream component owns", () => {
    const set = `this.votes.set(m.id, new Set()); this.timers.expire.set(10, m.id);`;
    expect(sliceHandler(`${GO} { this.epoch += 1; ${set} }`).slices).toMatchObject([{ text: set }]);
  });

  it("hoists an argument that changes upstream state", () => {
    const { slices, refused } = sliceHandler(
      `${GO} { this.members.at(m.id).tell({ id: m.id, n: this.next++ }); }`,
      "",
      [],
    );
    expect(refused).toEqual([]);
    expect(slices).toMatchObject([{ hoisted: ["next = this.next++"], whole: false }]);
  });

  it("creates separate slices around an upstream effect", () => {
    const { slices } = sliceHandler(`${GO} { this.done.add(m.id); this.epoch += 1; this.votes.delete(m.id); }`);
    expect(slices.map(({ text }) => text)).toEqual(["this.done.add(m.id);", "this.votes.delete(m.id);"]);
  });

  it("moves statements of a loop body, but not its `continue`", () => {
    const { slices } = sliceHandler(
      `${GO} { for (const p of this.members) { if (p.id === m.id) continue; this.epoch += 1; this.done.add(p.id); } }`,
    );
    expect(slices).toMatchObject([{ text: "this.done.add(p.id);" }]);
  });

  it.each<readonly [string, string]>([
    ["throws", `{ this.epoch += 1; this.log.get(m.n)!.acks.push(from.id); }`],
    ["unmovable", `{ const size = this.votes.set(m.id, new Set()).size; this.epoch += size; }`],
    ["assigns", `{ let size = 0; size += this.votes.set(m.id, new Set()).size; this.epoch += size; }`],
    ["owned-name", `{ const size = this.votes.size; this.epoch += size; from.decided({ id: m.id, n: size }); }`],
    [
      "stored-copy",
      `{ const entry = { value: m.value, acks: [from.id] }; this.epoch += entry.acks.length; this.log.set(m.n, entry); }`,
    ],
    ["unmovable", `{ this.members.ids.forEach((id) => this.done.add(id + String(this.next++))); }`],
  ])("refuses: %s", (kind, body) => {
    const { refused } = sliceHandler(`${GO} ${body}`);
    expect(refused).toContain(kind);
  });
});

test.each(CASES.map(([body, found, members = ""]) => [body, found, members] as const))("%s", (body, found, members) => {
  const { slices, refused } = sliceHandler(`${GO} { ${body} }`, members);
  expect([...slices.map(({ text, hoisted }) => [text, ...hoisted].join(" after ")), ...refused]).toEqual(found);
});

describe("a selected effect", () => {
  it("moves alone when no state moves", () => {
    const { slices } = sliceHandler(`${GO} { const n = m.n; from.decided({ id: m.id }); }`, "", []);
    expect(slices).toMatchObject([{ text: "from.decided({ id: m.id });", whole: false }]);
  });

  it("is refused when its state remains upstream", () => {
    const { protocol, role, handler } = readGo(`${GO} { this.done.add(m.id); this.timers.expire.set(10, m.id); }`);
    expect(inferSlices(protocol, role, handler, [0, 1]).refused.map(({ blocker }) => blocker.kind)).toEqual([
      "unmovable",
      "unmovable",
    ]);
  });
});

it.each<[body: string, expected: readonly string[]]>([
  ["if (m.n > 1) this.done.add(m.id);", ["this.done.add(m.id);"]],
  ["this.done.add(m.id); this.open.add(m.id);", ["this.done.add(m.id);", "this.open.add(m.id);"]],
  ["this.done.add(m.id + String(this.next++));", ["this.done.add(m.id + String(this.next++));"]],
  ["for (let i = this.next++; i < 3; i++) void i;", ["for (let i = this.next++; i < 3; i++) void i;"]],
  ["m.value.split(m.id).forEach((x) => { void (x === m.id && this.next++); });", ["void (x === m.id && this.next++);"]],
])("smallestStatements: %s", (body, expected) => {
  const { protocol, handler } = readGo(`${GO} { ${body} }`);
  const found = smallestStatements(
    handler,
    (handler.body?.effects ?? []).map(({ id }) => id),
  );
  expect(found.map(({ span }) => textAt(protocol, span))).toEqual(expected);
});
