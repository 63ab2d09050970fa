/**
 * Multi-Paxos with one thing left out, which `riven verify --faults` has to notice, although it knows nothing of elections, and so has the
 * adversary, which does, and asks no invariants; and as it is, which both have to leave in peace.
 */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { verifySystem } from "../../../tools/verify/index.ts";
import { planRuns } from "../../../tools/verify/campaign/plannedRun.ts";
import { deploy } from "../../../runtime/system/deployment.ts";
import { simulate } from "../../../tools/simulator/index.ts";
import { paxos } from "../../../samples/paxos/run.ts";
import { attack } from "./adversary.ts";
import { findDisagreements } from "./logInvariants.ts";

/** The rarest of the mistakes shows in one run of a few hundred. */
const SEEDS = 2000;
const SEEDS_AS_IT_IS = 40;
const SIZE = { proposers: 2, acceptors: 3, replicas: 1, retained: 1 } as const;

/** Within so many runs, from the first seed on; the last one is found after 288. */
const RUNS = 1000;
const RUNS_AS_IT_IS = 40;
/** One in three hundred does. */
const RUNS_UNTIL_CHOSEN_TWICE = 1000;

type Patch = readonly [was: string, is: string];

const ASKS_TWICE: Patch = [
  "for (const acceptor of this.acceptors) acceptor.p1a({ ballot: this.ballot });",
  "for (const acceptor of [...this.acceptors, ...this.acceptors]) acceptor.p1a({ ballot: this.ballot });",
];

const MISTAKES: readonly (readonly [mistake: string, patches: readonly Patch[]])[] = [
  ["a promise is forgotten in a crash", [["@Durable() private promised", "private promised"]]],
  ["a promise is taken back", [["if (m.ballot < this.promised) {", "if (m.ballot < 0) {"]]],
  ["a ballot is used again after a crash", [["@Durable() private used", "private used"]]],
  [
    "answers to an earlier life elect, where there are some left",
    [["  private ballot = 0", "  @Durable() private ballot = 0"], ASKS_TWICE],
  ],
];

const folder = join(process.cwd(), "test/.tmp", `paxos-${String(process.pid)}`);
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

/** What is wrong with the first run that is not right. */
function attackWith(mistaken: typeof paxos, seeds: number): readonly string[] {
  const deployment = deploy(mistaken(SIZE), { clients: 1 });
  for (let seed = 1; seed <= seeds; seed++) {
    const wrong = attack(deployment, seed);
    if (wrong.length > 0) return wrong.map((what) => `seed ${seed}: ${what}`);
  }
  return [];
}

async function makeMistake(name: string, patches: readonly Patch[]): Promise<typeof paxos> {
  const copy = join(folder, name.replaceAll(" ", "-"));
  mkdirSync(copy, { recursive: true });
  for (const file of ["invariants.ts", "jitter.ts", "outstanding.ts", "run.ts"]) {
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

it.each(MISTAKES)("is found out by general strategies when %s", async (mistake, patches) => {
  const system = (await makeMistake(mistake, patches))({ ...SIZE, replicas: 2 });
  const { violations } = verifySystem({ system, faults: true, clients: 1, operations: 4, seeds: RUNS });
  expect(violations.map(({ kind }) => kind)).toEqual(["invariant"]);
});

/** Acceptors that take proposals for slots which are settled, and proposers that are not told of these. */
const IGNORES_WHAT_IS_SETTLED: readonly Patch[] = [
  ["    this.settle(m.settled);\n", ""],
  ["    if (m.slot < this.settled) return;\n", ""],
];

it("chooses twice for a slot in some run when what is settled is ignored, although neither clients nor invariants see it", async () => {
  const system = (await makeMistake("what is settled is ignored", IGNORES_WHAT_IS_SETTLED))(SIZE);
  const plan = planRuns({ system, faults: true, clients: 1, operations: 4 });
  const seeds = Array.from({ length: RUNS_UNTIL_CHOSEN_TWICE }, (_, i) => i + 1);
  const wrong = seeds.find((seed) =>
    findDisagreements(simulate(plan.planRun(seed).simulation)).some((what) => what.startsWith("chosen, slot")),
  );
  expect(wrong).toBeDefined();
});

it.each(MISTAKES)("is found out by the adversary when %s", async (mistake, patches) => {
  expect(attackWith(await makeMistake(mistake, patches), SEEDS)).not.toEqual([]);
});

it("holds as it is, even when acceptors answer twice", async () => {
  const asksTwice = await makeMistake("asks twice", [ASKS_TWICE]);
  const system = asksTwice({ ...SIZE, replicas: 2 });
  expect(verifySystem({ system, faults: true, clients: 1, operations: 4, seeds: RUNS_AS_IT_IS }).violations).toEqual(
    [],
  );
  expect(attackWith(paxos, SEEDS_AS_IT_IS)).toEqual([]);
  expect(attackWith(asksTwice, SEEDS_AS_IT_IS)).toEqual([]);
});
