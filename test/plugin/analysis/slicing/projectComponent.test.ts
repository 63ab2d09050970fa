/** What is left of a handler, and what runs elsewhere, as plain handlers. */
import { inferSlices } from "../../../../plugin/analysis/slicing/inferSlices.ts";
import { inferEffectFootprint } from "../../../../plugin/analysis/footprints/inferFootprints.ts";
import { projectComponent } from "../../../../plugin/analysis/slicing/projectComponent.ts";
import { isForwarded, isForwardedValue } from "../../../../plugin/analysis/footprints/forwardedValue.ts";
import type { Effect, Region } from "../../../../plugin/model/effect.ts";
import type { Protocol, Role } from "../../../../plugin/model/protocol.ts";
import { printCell, printTerm, type Term } from "../../../../plugin/model/term.ts";
import { handlerOf, readSource, roleOf, textAt } from "../../../support/protocolInMemory.ts";

const OWNED = ["done", "votes", "timers.expire"];

interface Seen {
  readonly effects: readonly string[];
  readonly reads: readonly string[];
  readonly throws: readonly string[];
  /** The statements: their effects, and what is evaluated there. */
  readonly root: string;
  /** Whether it relies on a function that gives distinct results for distinct arguments. */
  readonly isInjective: boolean;
}

/** Takes all sends, records, and what is done to `done` and the timer out of `go`. */
function decoupleComponent(go: string): { readonly stays: Seen; readonly leaves: readonly Seen[] } {
  const { protocol } =
    readSource(`@Role({ external: true }) export abstract class Client { abstract told(m: { id: string; n?: number }): void; }
@Role() export class Member { @On() tell(m: { id: string; n: number }): void { void m; } }
@Role() export class Leader {
  private readonly done = new Set<string>();
  private readonly votes = new Map<string, Set<string>>();
  private readonly open = new Map<string, number>();
  private readonly journal = journal<{ id: string }>();
  private readonly timers = timers<"expire">();
  private epoch = 0;
  private readonly clients = peers(() => Client);
  private readonly members = peers(() => Member);
  @On() go(m: { id: string; n: number }, from: Ref<Client>): void { ${go} }
  @After("expire") expired(id: string): void { this.open.delete(id); }
  @On() touch(m: { id: string }): void { this.epoch += 1; this.open.set(m.id, 1); this.done.add(m.id); }
}`);
  const role = roleOf(protocol, "Leader");
  const handler = handlerOf(role, "go");
  const effects = (handler.body?.effects ?? [])
    .filter(
      (one) => ["send", "append"].includes(one.kind) || OWNED.includes(inferEffectFootprint(one).writes?.field ?? ""),
    )
    .map(({ id }) => id);
  const { slices, refused } = inferSlices(protocol, role, handler, effects, OWNED);
  expect(refused).toEqual([]);
  const left = slices.map((slice) => ({ handler: "go", slice }));
  const forwarded = left.map((one, i) => ({ ...one, name: `part${String(i)}` }));
  const [stays, ...others] = see(protocol, projectComponent(role, { handlers: ["go"], left, forwarded: [] }));
  const leaves = see(protocol, projectComponent(role, { handlers: [], left: [], forwarded }));
  if (stays === undefined || others.length > 0) throw new Error("One handler stays.");
  return { stays, leaves };
}

function see(protocol: Protocol, { handlers }: Role): readonly Seen[] {
  const tree = ({ kind, effects, operands, children }: Region): string => {
    const inside = children.map(tree).join(" ");
    const own = [...effects.map(String), ...operands.map(({ span }) => textAt(protocol, span))].join(", ");
    return `${kind}(${own})${inside === "" ? "" : `{ ${inside} }`}`;
  };
  return handlers.flatMap(({ body }) =>
    body === undefined
      ? []
      : [
          {
            effects: body.effects.map(printEffect),
            reads: body.reads.map(({ cell }) => printCell(cell)),
            throws: body.throws.map(({ span }) => textAt(protocol, span)),
            root: tree(body.root),
            isInjective: JSON.stringify(body.effects).includes('"injective":true'),
          },
        ],
  );
}

function printEffect(effect: Effect): string {
  const print = (term: Term | undefined): string => (term === undefined ? "" : ` ${printTerm(term)}`);
  const guard = effect.guard.map(({ term, negated }) => ` ${negated ? "unless" : "if"}${print(term)}`).join("");
  switch (effect.kind) {
    case "write":
      return `${effect.operation} ${printCell(effect.cell)}${print(effect.value)}${guard}`;
    case "send": {
      const { destination } = effect;
      return `send ${destination.kind}${destination.kind === "one" ? print(destination.id) : ""}:${print(effect.payload)}${guard}`;
    }
    case "append":
      return `append${print(effect.value)}${guard}`;
    case "timer":
      return `timer${print(effect.key)}${print(effect.milliseconds)}${guard}`;
  }
}

/** How a value is printed that travels. */
const forwarded = (what: string, number: number): string =>
  `the ${what} that was forwarded(m, from.id, ${String(number)})`;

describe("projectComponent", () => {
  it("leaves conditions behind, and computes there what travels", () => {
    expect(
      decoupleComponent(
        "this.epoch += 1; if (this.open.has(m.id)) { this.done.add(m.id); from.told({ id: m.id, n: this.epoch }); }",
      ),
    ).toMatchObject({
      stays: {
        effects: ["increment epoch 1"],
        reads: ["has open[m.id]", "epoch"],
        throws: [],
        root: "block(0){ statement(0) branch(this.open.has(m.id)){ statement(this.epoch) } }",
      },
      leaves: [
        {
          effects: ["add done[m.id]", `send reply: { id: m.id, n: ${forwarded("epoch", 1)} }`],
          reads: [],
          throws: [],
          root: "block(1, 2){ statement(1) statement(2, this.epoch) }",
        },
      ],
    });
  });

  it("takes conditions along that stand inside, and what they read", () => {
    expect(
      decoupleComponent("this.epoch += 1; if (!this.done.has(m.id)) { this.done.add(m.id); from.told({ id: m.id }); }"),
    ).toMatchObject({
      stays: { effects: ["increment epoch 1"], reads: [], throws: [], root: "block(0){ statement(0) statement() }" },
      leaves: [
        {
          effects: ["add done[m.id] if !(has done[m.id])", "send reply: { id: m.id } if !(has done[m.id])"],
          reads: ["has done[m.id]"],
          throws: [],
          root: "branch(1, 2, !this.done.has(m.id)){ statement(1) statement(2) }",
        },
      ],
    });
  });

  it("has what may throw where it is evaluated", () => {
    const { stays, leaves } = decoupleComponent(
      "if (BigInt(m.id) > 3n) return; this.timers.expire.set(this.epoch, m.id); this.journal.append({ id: m.id + String(BigInt(m.n)) }); this.epoch += 1;",
    );
    expect(stays).toMatchObject({
      effects: ["increment epoch 1 unless >(BigInt(m.id), 3n)"],
      reads: ["epoch"],
      throws: ["BigInt(m.id)", "BigInt(m.n)"],
      root: "block(2){ branch(BigInt(m.id) > 3n){ statement() } statement(this.epoch, m.id + String(BigInt(m.n))) statement(2) }",
    });
    expect(leaves).toMatchObject([
      {
        effects: [`timer m.id ${forwarded("epoch", 0)}`, "append { id: +(m.id, String(BigInt(m.n))) }"],
        reads: [],
        throws: [],
        root: "block(0, 1){ statement(0, this.epoch) statement(1, m.id + String(BigInt(m.n))) }",
      },
    ]);
  });

  it("has nothing of a handler that leaves as a whole, and what may throw there neither", () => {
    const { stays, leaves } = decoupleComponent("this.done.add(String(BigInt(m.id)));");
    expect([stays, ...leaves].map(({ throws }) => throws)).toEqual([[], ["BigInt(m.id)"]]);
  });

  it("addresses the node of a loop that stays", () => {
    const { stays, leaves } = decoupleComponent(
      "for (const p of this.members) { this.open.set(p.id, 1); this.done.add(m.id); p.tell({ id: p.id, n: m.n }); }",
    );
    expect(stays.effects).toEqual(["set open[each this.members.ids] 1"]);
    const node = forwarded("element", 4);
    expect(leaves.map(({ effects }) => effects)).toEqual([
      ["add done[m.id]", `send one ${node}: { id: ${node}, n: m.n }`],
    ]);
  });

  it.each<[body: string, effects: readonly string[], reads?: readonly string[]]>([
    [
      "this.members.at(String(this.epoch)).tell({ id: m.id, n: 1 }); this.epoch += 1;",
      [`send one String(${forwarded("epoch", 0)}): { id: m.id, n: 1 }`],
    ],
    [
      "this.epoch += 1; for (const [id] of this.open) this.done.add(id);",
      [`add done[each ${forwarded("open", 0)}] if ${forwarded("open", 0)}`],
    ],
    [
      "const x = String(this.epoch); this.epoch += 1; if (!this.done.has(x)) this.done.add(x);",
      [`add done[String(${forwarded("epoch", 0)})] if !(has done[String(${forwarded("epoch", 0)})])`],
      [`has done[String(${forwarded("epoch", 0)})]`],
    ],
    [
      "const x = String(this.epoch); this.epoch += 1; this.votes.get(m.id)?.add(x);",
      [`add votes[m.id][String(${forwarded("epoch", 0)})] if votes[m.id]`],
      ["votes[m.id]"],
    ],
  ])("knows what travels wherever it is used, and promises nothing about it: %s", (body, effects, reads = []) => {
    expect(decoupleComponent(body).leaves).toMatchObject([{ effects, reads, isInjective: false }]);
  });

  it("takes a loop along as it is", () => {
    const { leaves } = decoupleComponent(
      "this.epoch += 1; for (const p of this.members) p.tell({ id: p.id, n: this.epoch });",
    );
    expect(leaves.map(({ effects }) => effects)).toEqual([
      [`send all: { id: each this.members.ids, n: ${forwarded("epoch", 0)} }`],
    ]);
  });

  it("keeps a handler of which nothing leaves", () => {
    const { protocol } = readSource(
      "@Role() export class Node { private n = 0; @On() go(): void { this.n += 1; } @On() other(): void { this.n += 2; } }",
    );
    const role = roleOf(protocol, "Node");
    const { handlers } = projectComponent(role, { handlers: ["go"], left: [], forwarded: [] });
    expect(handlers).toEqual([handlerOf(role, "go")]);
  });
});

describe("isForwarded", () => {
  const value: Term = { kind: "pure", name: "the epoch that was forwarded", args: [], injective: false };
  const sum: Term = { kind: "pure", name: "+", args: [{ kind: "sender" }, value], injective: false };

  it("is true of what travels and what is computed from it", () => {
    expect([value, sum, { kind: "sender" } as const].map(isForwarded)).toEqual([true, true, false]);
    expect([value, sum, { kind: "sender" } as const].map(isForwardedValue)).toEqual([true, false, false]);
  });
});
