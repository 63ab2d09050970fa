import { viewComponent } from "../../../../plugin/analysis/monotonicity/component.ts";
import { findConflicts, type ClassifiedWrite } from "../../../../plugin/analysis/monotonicity/joins.ts";
import { nameTerm } from "../../../../plugin/analysis/monotonicity/terms/normaliseTerms.ts";
import { textAt } from "../../../support/protocolInMemory.ts";
import { componentsOf, type Component } from "./support/component.ts";

const STATE = `
  private readonly a = new Set<string>(); private readonly votes = new Map<string, Set<string>>();
  private readonly highs = new Map<string, number>(); private readonly flags = new Map<string, boolean>(); private readonly names = new Map<string, string>();
  private high = 0; private text = ""; private busy = false; private log: string[] = [];
  private readonly peak = new MaxReg(0);
  private readonly ballots = new Map<string, { n: number; id: string }>();
  private readonly parts = new Map<string, { n: number; votes: Set<string> }>();
  @On() other(m: { id: string }) { this.a.add(m.id); const part = this.parts.get(m.id); if (part) part.votes.add(m.id); }`;

const PAYLOAD = `m: { id: string; n: number; ok: boolean; s: string }`;

function writesOf({ role }: Component): readonly ClassifiedWrite[] {
  return viewComponent(role, {}).writes.filter(({ handler }) => handler.handler.name === "h");
}

const plain = (name: string): string => name.replaceAll(/payload\["(\w+)"\]/g, "m.$1").replaceAll(/this\.\w+:/g, "");

/** Describes a write's classification and its remaining guards. */
function printWrite({ update, guards }: ClassifiedWrite): string {
  const about = (): string => {
    switch (update.kind) {
      case "create":
      case "value":
        return ` ${plain(nameTerm(update.value, []))}`;
      case "count":
        return ` by ${String(update.by)} from ${update.from || "the start"}`;
      case "blocker":
        return update.blocker.kind === "not-a-join" ? `: ${update.blocker.why}` : `: ${update.blocker.kind}`;
      default:
        return "";
    }
  };
  return [`${update.kind}${plain(about())}`, ...guards.map(({ name }) => plain(name))].join(" if ");
}

const WRITES: readonly (readonly [string, ...(readonly string[])])[] = [
  // Only a lattice keeps a maximum.
  ["this.peak.merge(m.n);", "max"],
  ["if (m.ok) this.peak.merge(m.n);", "max if m.ok"],
  ["this.high = Math.max(this.high, m.n);", "blocker: state-in-output"],
  ["if (m.n > this.high) this.high = m.n;", "blocker: overwrites if value of high<m.n"],
  // Counters.
  ["this.high += 1;", "count by 1 from the start"],
  ["this.high = 2 + this.high;", "count by 2 from the start"],
  ["this.highs.set(m.id, (this.highs.get(m.id) ?? 5) + 1);", "count by 1 from 5"],
  ["this.high += 0;", "blocker: counts"],
  ["this.high += 0.1;", "blocker: counts"],
  ["this.high -= 1;", "blocker: counts"],
  ["this.high = this.high - 1;", "blocker: counts"],
  ["this.high += m.n;", "blocker: counts"],
  ["this.text += 1;", "blocker: counts"],
  ["this.high = this.a.size + 1;", "blocker: state-in-output"],
  ["this.high = 1 - this.high;", "blocker: state-in-output"],
  // Containers.
  ["if (!this.votes.has(m.id)) this.votes.set(m.id, new Set());", 'create "a container"'],
  ["this.votes.set(m.id, this.votes.get(m.id) ?? new Set());", 'create "a container"'],
  ["this.votes.set(m.id, this.votes.get(m.id) || new Set());", 'create "a container"'],
  ["this.votes.set(m.id, new Set());", "blocker: overwrites"],
  ["this.votes.set(m.id, !this.votes.has(m.id) || m.ok ? new Set() : this.votes.get(m.id)!);", "blocker: overwrites"],
  ["if (!this.votes.has(m.s)) this.votes.set(m.id, new Set());", "blocker: overwrites if not has of votes[m.s]"],
  ["if (!this.votes.has(m.id)) this.votes.set(m.id, new Set([m.s]));", "blocker: first-wins"],
  [
    "if (!this.votes.has(m.id)) this.votes.set(m.id, new Set([m.s])); this.votes.get(m.id)!.add(m.s);",
    'create "a container"',
    "element",
  ],
  [
    "if (!this.votes.has(m.id)) this.votes.set(m.id, new Set([m.s])); else this.votes.get(m.id)!.add(m.s);",
    'create "a container"',
    "element if has of votes[m.id]",
  ],
  [
    "if (!this.votes.has(m.id)) this.votes.set(m.id, new Set([m.s])); if (m.ok) this.votes.get(m.id)!.add(m.s);",
    "blocker: first-wins",
    "element if m.ok",
  ],
  [
    "if (!this.votes.has(m.id)) this.votes.set(m.id, new Set([m.s])); this.votes.get(m.id)!.add(m.id);",
    "blocker: first-wins",
    "element",
  ],
  [
    "if (!this.votes.has(m.id)) this.votes.set(m.id, new Set([m.s])); this.votes.get(m.id)!.delete(m.s);",
    "blocker: first-wins",
    "delete",
  ],
  ["this.ballots.set(m.id, { n: 1, id: m.id });", "value {n:1,id:m.id}"],
  ["if (!this.ballots.has(m.id)) this.ballots.set(m.id, { n: 1, id: m.id });", "create {n:1,id:m.id}"],
  ["this.parts.set(m.id, { n: 1, votes: new Set() });", "blocker: overwrites"],
  ["if (!this.parts.has(m.id)) this.parts.set(m.id, { n: 1, votes: new Set() });", "create {n:1,votes:set()}"],
  // Other values.
  ["this.flags.set(m.id, true);", "value true"],
  ["if (m.ok) this.busy = true;", "value true if m.ok"],
  ["this.busy = m.ok ? true : this.busy;", "value true if m.ok"],
  ["this.flags.set(m.id, m.ok ? true : this.flags.get(m.id)!);", "blocker: state-in-output"],
  // If the entry is absent, this write creates one whose value is undefined.
  ["this.flags.set(m.id, m.ok && !this.flags.has(m.id) ? true : this.flags.get(m.id)!);", "blocker: state-in-output"],
  [
    "this.flags.set(m.id, (!this.flags.has(m.id) && m.ok) || m.n > 3 ? true : this.flags.get(m.id)!);",
    "blocker: state-in-output",
  ],
  ["const e = this.ballots.get(m.id); if (e) e.n = m.ok ? 1 : e.n;", "value 1 if has of ballots[m.id] if m.ok"],
  ["this.flags.set(m.id, this.flags.has(m.id));", "blocker: state-in-output"],
  ["this.flags.set(m.id, m.ok);", "blocker: overwrites"],
  ["if (!this.flags.has(m.id)) this.flags.set(m.id, m.ok);", "blocker: first-wins"],
  ["this.names.set(m.id, this.names.get(m.id) ?? m.id);", "value m.id"],
  ["this.names.set(m.id, this.names.get(m.id)!);", "blocker: overwrites"],
  ["if (this.names.has(m.id)) this.names.set(m.id, this.names.get(m.id)!);", "nothing if has of names[m.id]"],
  ["this.busy = m.ok ? this.a.has(m.id) : this.busy;", "blocker: state-in-output"],
  ["this.log.push(m.id);", "blocker: appends"],
  ["this.a.add(m.id);", "element"],
  ["this.a.clear();", "delete"],
];

const writing = componentsOf(WRITES.map(([statements]) => `${STATE} @On() h(${PAYLOAD}) { ${statements} }`));

test.each(writing.map((component, i) => [WRITES[i]?.[0], component, WRITES[i]?.slice(1)] as const))(
  "%s",
  (_, component, expected) => {
    expect(writesOf(component).map(printWrite)).toEqual(expected);
  },
);

/** Pairs of writes that are joins individually. */
const PAIRS: readonly (readonly [conflict: boolean, one: string, other: string])[] = [
  [false, "this.peak.merge(m.n);", "this.peak.merge(3);"],
  [true, "this.high = 3;", "this.high += 1;"],
  [true, "this.busy = true;", "this.busy = false;"],
  [false, "this.busy = true;", "if (m.ok) this.busy = true;"],
  [
    true,
    "this.highs.set(m.id, (this.highs.get(m.id) ?? 0) + 1);",
    "this.highs.set(m.id, (this.highs.get(m.id) ?? 1) + 1);",
  ],
  // The same function of the key, under different column names.
  [false, "this.names.set(m.id, m.id);", "this.names.set(m.s, m.s);"],
  [true, "this.names.set(m.id, m.id);", 'this.names.set(m.s, "x");'],
  [true, 'this.names.set("x", "x");', 'this.names.set("y", "x" + "y");'],
  [false, 'this.names.set("x", "y");', 'this.names.set("y", "y");'],
];

const pairs = componentsOf(
  PAIRS.map(([, one, other]) => `${STATE} @On() h(${PAYLOAD}) { ${one} } @On() g(${PAYLOAD}) { ${other} }`),
);

test.each(
  pairs.flatMap((component, i) =>
    PAIRS.slice(i, i + 1).map(([is, one, other]) => [is, one, other, component] as const),
  ),
)("conflict: %s, %s %s", (conflict, one, other, component) => {
  const { role, writes } = viewComponent(component.role, {});
  const found = findConflicts(role, writes);
  expect(found.map(({ handler }) => handler)).toEqual(conflict ? ["g"] : []);
  expect(
    found.every(({ other: place }) => place !== undefined && one.includes(textAt(component.protocol, place))),
  ).toBe(true);
});
