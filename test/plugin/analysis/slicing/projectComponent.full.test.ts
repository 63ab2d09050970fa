import { inferSlices } from "../../../../plugin/analysis/slicing/inferSlices.ts";
import { inferEffectFootprint } from "../../../../plugin/analysis/footprints/inferFootprints.ts";
import { projectComponent } from "../../../../plugin/analysis/slicing/projectComponent.ts";
import { isForwarded, isForwardedValue } from "../../../../plugin/analysis/footprints/forwardedValue.ts";
import type { Effect } from "../../../../plugin/model/effect.ts";
import type { Protocol, Role } from "../../../../plugin/model/protocol.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { printCell, termSignature } from "../../../../plugin/model/printTerm.ts";
import { handlerOf, readSource, roleOf, textAt } from "../../../support/protocolInMemory.ts";

const OWNED = ["done", "votes", "timers.expire"];

interface PrintedHandler {
  readonly effects: readonly string[];
  readonly reads: readonly string[];
  readonly throws: readonly string[];
  /** The region tree, with the effects and operands of each region. */
  /** True when an effect relies on an injective function. */
  readonly isInjective: boolean;
}

/** Moves all sends, all journal appends and the effects on `OWNED` out of `go`. */
function decoupleComponent(go: string): {
  readonly upstream: PrintedHandler;
  readonly downstream: readonly PrintedHandler[];
} {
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
  const forwarded = left.map((one, i) => ({ ...one, name: `forward${String(i)}` }));
  const [upstream, ...others] = printHandlers(
    protocol,
    projectComponent(role, { handlers: ["go"], left, forwarded: [] }),
  );
  const downstream = printHandlers(protocol, projectComponent(role, { handlers: [], left: [], forwarded }));
  if (upstream === undefined || others.length > 0) throw new Error("Expected exactly one upstream handler.");
  return { upstream, downstream };
}

function printHandlers(protocol: Protocol, { handlers }: Role): readonly PrintedHandler[] {
  return handlers.flatMap(({ body }) =>
    body === undefined
      ? []
      : [
          {
            effects: body.effects.map(printEffect),
            reads: body.reads.map(({ cell }) => printCell(cell, termSignature)),
            throws: body.throws.map(({ span }) => textAt(protocol, span)),
            isInjective: JSON.stringify(body.effects).includes('"injective":true'),
          },
        ],
  );
}

function printEffect(effect: Effect): string {
  const print = (term: Term | undefined): string => (term === undefined ? "" : ` ${termSignature(term)}`);
  const guard = effect.guard.map(({ term, negated }) => ` ${negated ? "unless" : "if"}${print(term)}`).join("");
  switch (effect.kind) {
    case "write":
      return `${effect.operation} ${printCell(effect.cell, termSignature)}${print(effect.value)}${guard}`;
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

/** Prints the term of a forwarded value. */
const forwarded = (what: string, number: number): string =>
  `the ${what} that was forwarded(m, from.id, ${String(number)})`;

describe("projectComponent", () => {
  it("leaves guards and hoisted operands upstream", () => {
    expect(
      decoupleComponent(
        "this.epoch += 1; if (this.open.has(m.id)) { this.done.add(m.id); from.told({ id: m.id, n: this.epoch }); }",
      ),
    ).toMatchObject({
      upstream: {
        effects: ["increment epoch 1"],
        reads: ["has open[m.id]", "epoch"],
        throws: [],
      },
      downstream: [
        {
          effects: ["add done[m.id]", `send reply: { id: m.id, n: m.epoch }`],
          reads: [],
          throws: [],
        },
      ],
    });
  });

  it("moves the guards inside a slice, with their reads", () => {
    expect(
      decoupleComponent("this.epoch += 1; if (!this.done.has(m.id)) { this.done.add(m.id); from.told({ id: m.id }); }"),
    ).toMatchObject({
      upstream: { effects: ["increment epoch 1"], reads: [], throws: [] },
      downstream: [
        {
          effects: ["add done[m.id] unless has done[m.id]", "send reply: { id: m.id } unless has done[m.id]"],
          reads: ["has done[m.id]"],
          throws: [],
        },
      ],
    });
  });

  it("attributes a possible exception to the component that evaluates the expression", () => {
    const { upstream, downstream } = decoupleComponent(
      "if (BigInt(m.id) > 3n) return; this.timers.expire.set(10, String(this.epoch)); this.journal.append({ id: m.id + String(BigInt(m.n)) }); this.epoch += 1;",
    );
    expect(upstream).toMatchObject({
      effects: ["increment epoch 1 unless >(BigInt(m.id), 3n)"],
      reads: ["epoch"],
      throws: ["BigInt(m.id)", "BigInt(m.n)"],
    });
    // The timer is set even if the record cannot be built, so each has a forward of its own.
    expect(downstream).toMatchObject([
      { effects: [`timer String(${forwarded("epoch", 0)}) 10`], reads: [], throws: [] },
      { effects: ["append { id: +(m.id, String(BigInt(m.n))) }"], reads: [], throws: [] },
    ]);
  });

  it("moves possible exceptions with a handler that moves as a whole", () => {
    const { upstream, downstream } = decoupleComponent("this.done.add(String(BigInt(m.id)));");
    expect([upstream, ...downstream].map(({ throws }) => throws)).toEqual([[], ["BigInt(m.id)"]]);
  });

  it("sends to the captured node when the loop remains upstream", () => {
    const { upstream, downstream } = decoupleComponent(
      "for (const p of this.members) { this.open.set(p.id, 1); this.done.add(m.id); p.tell({ id: p.id, n: m.n }); }",
    );
    expect(upstream.effects).toEqual(["set open[each this.members.ids] 1"]);
    const node = forwarded("element", 0);
    expect(downstream.map(({ effects }) => effects)).toEqual([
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
      [`add done[m.x] unless has done[m.x]`],
      [`has done[m.x]`],
    ],
    [
      "const x = String(this.epoch); this.epoch += 1; this.votes.get(m.id)?.add(x);",
      [`add votes[m.id][m.x] if votes[m.id]`],
      ["votes[m.id]"],
    ],
  ])(
    "substitutes a forwarded value everywhere, and does not assume that it is injective: %s",
    (body, effects, reads = []) => {
      expect(decoupleComponent(body).downstream).toMatchObject([{ effects, reads, isInjective: false }]);
    },
  );

  it("preserves a loop that moves", () => {
    const { downstream } = decoupleComponent(
      "this.epoch += 1; for (const p of this.members) p.tell({ id: p.id, n: this.epoch });",
    );
    expect(downstream.map(({ effects }) => effects)).toEqual([[`send all: { id: each this.members.ids, n: m.epoch }`]]);
  });

  it("preserves a handler without slices", () => {
    const { protocol } = readSource(
      "@Role() export class Node { private n = 0; @On() go(): void { this.n += 1; } @On() other(): void { this.n += 2; } }",
    );
    const role = roleOf(protocol, "Node");
    const { handlers } = projectComponent(role, { handlers: ["go"], left: [], forwarded: [] });
    expect(handlers).toEqual([handlerOf(role, "go")]);
  });
});

describe("isForwarded", () => {
  const value: Term = { kind: "pure", op: { kind: "forwarded", name: "epoch" }, args: [], injective: false };
  const sum: Term = { kind: "pure", op: "+", args: [{ kind: "sender" }, value], injective: false };

  it("holds for a forwarded value and for terms computed from it", () => {
    expect([value, sum, { kind: "sender" } as const].map(isForwarded)).toEqual([true, true, false]);
    expect([value, sum, { kind: "sender" } as const].map(isForwardedValue)).toEqual([true, false, false]);
  });
});
