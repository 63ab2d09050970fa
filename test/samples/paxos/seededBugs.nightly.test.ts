/**
 * Seeds bugs in Multi-Paxos. Both `riven verify --faults`, which knows nothing of elections, and the adversary, which
 * does but ignores the `@Invariant`s, must detect each bug and accept the correct protocol.
 */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { verifySystem } from "../../../tools/verify/index.ts";
import { deploy } from "../../../runtime/system/deploy.ts";
import { paxos } from "../../../samples/paxos/run.ts";
import { attack } from "./adversary.ts";

/** The rarest bug appears once in a few hundred runs. */
const SEEDS = 2000;
const SEEDS_WITHOUT_BUG = 40;
const SIZE = { proposers: 2, acceptors: 3, replicas: 1, retained: 1 } as const;

/** The budget, starting from the first seed. */
const RUNS = 1000;
const RUNS_WITHOUT_BUG = 40;

type Patch = readonly [was: string, is: string];

const ASKS_TWICE: Patch = [
  "for (const acceptor of this.acceptors) acceptor.p1a({ ballot: this.ballot });",
  "for (const acceptor of [...this.acceptors, ...this.acceptors]) acceptor.p1a({ ballot: this.ballot });",
];

const BUGS: readonly (readonly [bug: string, patches: readonly Patch[]])[] = [
  ["a promise is forgotten in a crash", [["@Durable() private promised", "private promised"]]],
  ["a promise is revoked", [["if (m.ballot < this.promised) {", "if (m.ballot < 0) {"]]],
  ["a ballot is used again after a crash", [["@Durable() private used", "private used"]]],
  [
    "late replies to an earlier incarnation elect a proposer",
    [["  private ballot = 0", "  @Durable() private ballot = 0"], ASKS_TWICE],
  ],
];

const folder = join(process.cwd(), "test/.tmp", `paxos-${String(process.pid)}`);
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

/** Returns the violations of the first failing run. */
function attackWith(buggy: typeof paxos, seeds: number): readonly string[] {
  const deployment = deploy(buggy(SIZE), { clients: 1 });
  for (let seed = 1; seed <= seeds; seed++) {
    const wrong = attack(deployment, seed);
    if (wrong.length > 0) return wrong.map((what) => `seed ${seed}: ${what}`);
  }
  return [];
}

async function seedBug(name: string, patches: readonly Patch[]): Promise<typeof paxos> {
  const copy = join(folder, name.replaceAll(" ", "-"));
  mkdirSync(copy, { recursive: true });
  for (const file of ["invariants.ts", "jitter.ts", "operation.ts", "outstanding.ts", "run.ts"]) {
    cpSync(join(process.cwd(), "samples/paxos", file), join(copy, file));
  }
  let source = readFileSync(join(process.cwd(), "samples/paxos/protocol.ts"), "utf8");
  for (const [was, is] of patches) {
    expect(source).toContain(was);
    source = source.replace(was, is);
  }
  writeFileSync(join(copy, "protocol.ts"), source);
  return ((await import(join(copy, "run.ts"))) as { readonly paxos: typeof paxos }).paxos;
}

it.each(BUGS)("the random scheduler finds a violation when %s", async (bug, patches) => {
  const system = (await seedBug(bug, patches))({ ...SIZE, replicas: 2 });
  const { violations } = verifySystem({ system, faults: true, clients: 1, operations: 4, seeds: RUNS });
  expect(violations.map(({ kind }) => kind)).toEqual(["invariant"]);
});

/** Acceptors accept proposals for settled slots, and proposers ignore the reported `settled`. */
const IGNORES_SETTLED: readonly Patch[] = [
  ["    this.settle(m.settled);\n", ""],
  ["    if (m.slot < this.settled) return;\n", ""],
];

it("chooses two values for a slot if `settled` is ignored, which neither clients nor invariants detect", async () => {
  const wrong = attackWith(await seedBug("ignores settled", IGNORES_SETTLED), SEEDS);
  expect(wrong).toContainEqual(expect.stringContaining("chosen, slot"));
});

it.each(BUGS)("the adversary finds a violation when %s", async (bug, patches) => {
  expect(attackWith(await seedBug(bug, patches), SEEDS)).not.toEqual([]);
});

it("finds no violation in the correct protocol, even when acceptors reply twice", async () => {
  const asksTwice = await seedBug("asks twice", [ASKS_TWICE]);
  const system = asksTwice({ ...SIZE, replicas: 2 });
  expect(verifySystem({ system, faults: true, clients: 1, operations: 4, seeds: RUNS_WITHOUT_BUG }).violations).toEqual(
    [],
  );
  expect(attackWith(paxos, SEEDS_WITHOUT_BUG)).toEqual([]);
  expect(attackWith(asksTwice, SEEDS_WITHOUT_BUG)).toEqual([]);
});
