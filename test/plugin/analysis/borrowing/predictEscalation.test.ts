/** Each row is a role of one protocol, so that one compilation serves all. */
import { compileProject } from "../../../../plugin/pipeline.ts";
import { printTerm } from "../../../../plugin/model/printTerm.ts";
import { openInMemory } from "../../../support/openInMemory.ts";

const RAISE = "if (m.ballot > this.promised) this.promised = m.ballot;";
const FLAG = "m.raises ? Infinity : -Infinity";
const UNLESS_ZERO = "m.ballot === 0 ? Infinity : m.ballot";
const handler = (body: string): string => `@On() other(m: Vote): void { ${body} }`;

/** The start of `accept`, the level, and further members. */
const PREDICTED: readonly (readonly [body: string, level: string, members?: string])[] = [
  ["if (m.raises) this.promised++;", FLAG],
  ["if (m.raises) this.promised--;", FLAG],
  ["if (m.ballot < this.promised) return -1; if (m.raises) this.votes.clear();", FLAG],
  [
    'if (m.kind !== Kind.Plain) this.promised = 0; if (m.kind === Kind.Reset || m.slot % 64 === 0) this.leader = "";',
    '!(m.kind === "plain") || (m.kind === "reset" || m.slot % 64 === 0) ? Infinity : -Infinity',
  ],
  ["if (m.lease?.epoch !== undefined) this.promised++;", "!(m.lease.epoch === undefined) ? Infinity : -Infinity"],
  [RAISE, "m.ballot"],
  [
    "const { ballot } = m; if (this.promised < ballot) this.raise(ballot);",
    "m.ballot",
    "private raise(to: number): void { this.promised = to; }",
  ],
  [`if (m.ballot < this.promised) return -1; ${RAISE}`, "m.ballot"],
  [
    'if (m.ballot > this.promised) { this.promised = m.ballot; if (this.leader === "") this.leader = m.value; }',
    "m.ballot",
  ],
  ["if (m.ballot < this.promised) return -1; this.promised = m.ballot;", UNLESS_ZERO],
  ["this.promised = Math.max(m.ballot, this.promised);", UNLESS_ZERO],
  [`if (m.slot < 0) return -1; ${RAISE}`, "!(m.slot < 0) ? m.ballot : -Infinity"],
  [`${RAISE} if (m.raises) this.promised += 2;`, "m.raises ? Infinity : m.ballot"],
  [RAISE, "m.ballot", handler("if (m.slot <= this.promised) return; this.promised = m.slot;")],
];

const LOWERS = "this may lower `promised`";
const UNKNOWN = "a sender cannot tell";
const SEVERAL = "more than one comparison";

/** The start of `accept`, the reason in the warning, and further members. */
const FENCED: readonly (readonly [body: string, reason: string, members?: string])[] = [
  [RAISE, LOWERS, handler("this.promised = 0;")],
  [RAISE, LOWERS, handler("this.promised += m.slot;")],
  [RAISE, LOWERS, handler("this.promised -= 1;")],
  [RAISE, LOWERS, handler("if (m.ballot > this.promised) this.promised = m.slot;")],
  [RAISE, LOWERS, handler("if (m.ballot > this.promised || m.raises) this.promised = m.ballot;")],
  [RAISE, LOWERS, "@Every(1000) decay(): void { this.promised--; }"],
  ["if (m.ballot > this.promised) this.promised = m.ballot % 8;", LOWERS],
  ["if (m.ballot !== this.promised) this.promised = m.ballot;", UNKNOWN],
  ["if (m.ballot < this.promised) this.promised = m.ballot;", UNKNOWN],
  ["if (m.ballot >= this.promised) { this.promised = m.ballot; this.leader = m.value; }", UNKNOWN],
  ["if (m.value > this.leader) this.leader = m.value;", UNKNOWN],
  ["if (m.lease !== undefined && m.lease.epoch > this.promised) this.promised = m.lease.epoch;", UNKNOWN],
  ["if (!this.votes.has(m.slot)) this.promised++;", UNKNOWN],
  [`${RAISE} if (m.slot > this.promised) this.promised = m.slot;`, SEVERAL],
  // A client that is not the leader could find `promised` by bisection.
  [`if (m.value !== this.leader) return -1; ${RAISE}`, SEVERAL, handler("this.leader = m.value;")],
  [`${RAISE} if (m.raises) return this.votes.size;`, "may read the state of other partitions"],
];

const ROWS = [...PREDICTED, ...FENCED];
const roles = ROWS.map(
  ([body, , members = ""], index) => `@Role() export class Acceptor${String(index)} {
    private promised = 0;
    private leader = "";
    private readonly votes = new Map<number, string>();
    @Ask() accept(m: Vote): number { ${body} this.votes.set(m.slot, this.leader); return this.promised; }
    @Ask() read(m: { slot: number }): string | undefined { return this.votes.get(m.slot); }
    ${members}
  }`,
);
const names = ROWS.map((_, index) => `Acceptor${String(index)}`);
const { diagnostics, rewrite } = compileProject(
  openInMemory({
    "protocol.ts": `import { Ask, Every, On, Role } from "riven";
      @Role({ external: true }) export abstract class Client {}
      export enum Kind { Plain = "plain", Reset = "reset" }
      export interface Vote {
        slot: number; ballot: number; value: string; raises: boolean; kind: Kind; lease?: { epoch: number };
      }
      ${roles.join("\n")}`,
    "riven.plan.ts": `import { plan } from "riven"; import { ${names.join()} } from "./protocol.ts";
      export default [${names.map((name) => `plan(${name}, { main: { by: "slot", into: 2, borrows: ["accept"] } })`).join()}];`,
  }),
);

function predictionOf(index: number) {
  const [main] = rewrite.roles.find(({ role }) => role === names[index])?.components ?? [];
  return main?.partitioning?.replication?.borrowing?.handlers["accept"]?.prediction;
}

it("accepts every plan, emits levels that pass the type checker, and warns of the other guards", () => {
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  const warnings = diagnostics.filter(({ code, severity }) => code === "RVN381" && severity === "warning");
  expect(warnings.map(({ related }) => related[0]?.message)).toEqual(
    FENCED.map(([, reason]) => expect.stringContaining(reason) as string),
  );
});

it.each(PREDICTED.map(([body, level], index) => [body, level, index] as const))("predicts %s", (_, level, index) => {
  const prediction = predictionOf(index);
  expect(prediction?.kind === "level" ? printTerm(prediction.level) : prediction).toBe(level);
});

it.each(FENCED.map(([body, , members = ""], index) => [body, members, index] as const))("fences %s %s", (...row) => {
  expect(predictionOf(PREDICTED.length + row[2])).toMatchObject({ kind: "unpredictable" });
});
