/** Snapshot invariants: when they are checked, on which state, and how a violation is reported. */
import { inspect } from "node:util";
import type { Snapshot } from "../../../decorators/index.ts";
import { verifySystem, type Verification } from "../../../tools/verify/index.ts";
import { invariantsOf } from "../../../runtime/system/invariants.ts";
import type { RewrittenSystem, SystemDefinition, SnapshotInvariant } from "../../../runtime/system/system.ts";
import { lockServer, releaseDecoupled } from "../../fixtures/verify/lockServer.ts";
import { countedInSets, petition } from "../../fixtures/verify/petition.ts";
import { asked, Audit, Bookkeeping, Rota, rota, shiftsByShift } from "../../fixtures/verify/rota.ts";

const BOTH: readonly (readonly [string, RewrittenSystem | undefined])[] = [
  ["as written", undefined],
  ["rewritten", shiftsByShift],
];

function always(holds: (nodes: Snapshot) => boolean): SnapshotInvariant {
  return { name: "the invariant of this test", always: holds };
}

function verify(
  rewritten: RewrittenSystem | undefined,
  invariants: SystemDefinition["invariants"],
  options: { readonly seeds?: number; readonly faults?: boolean } = {},
): Verification {
  return verifySystem({ system: { ...rota, invariants: invariants ?? [] }, rewritten, seeds: 20, ...options });
}

describe.each(BOTH)("the system %s", (_name, rewritten) => {
  test("checks a role's invariant initially and after each step that changed state", () => {
    asked.times = 0;
    const { verdict, coverage } = verify(rewritten, invariantsOf(Bookkeeping));
    expect(verdict).toBe("refines");
    // Every operation changes a node or the history, so it causes at least one check.
    expect(asked.times).toBeGreaterThanOrEqual(coverage.runs + coverage.completedOperations);
  });

  test("blames the protocol for a violation, and lists the last steps and the nodes' state", () => {
    const broken = always((nodes) => nodes.all(Audit).every(({ size }) => size < 2));
    const { verdict, violations } = verify(rewritten, [broken]);
    expect(verdict).toBe("counterexample");
    const [found] = violations;
    expect(found?.kind).toBe("invariant");
    expect(found?.summary).toMatch(
      /"the invariant of this test" does not hold after audit-\d.* handled noted\(.*protocol itself/,
    );
    const steps = found?.trace.filter((line) => line.includes(" handled ")) ?? [];
    expect(steps.at(-1)).toMatch(/^audit-\d.* handled noted\(/);
    expect(found?.trace.some((line) => /^then audit-\d holds seen = Set { "shift-\d", "shift-\d" }$/.test(line))).toBe(
      true,
    );
    expect(found?.trace.some((line) => line.startsWith("then rota holds shifts = Map {"))).toBe(true);
  });

  test("checks the initial state", () => {
    const { violations } = verify(rewritten, [always((nodes) => nodes.all(Rota).some(({ taken }) => taken > 0))]);
    expect(violations[0]?.summary).toContain("does not hold in the initial state");
  });

  test("treats a throwing invariant as violated, and ends its message with a period", () => {
    const throwing = always(() => {
      throw new TypeError("no such shift");
    });
    expect(verify(rewritten, [throwing]).violations[0]?.summary).toContain("TypeError: no such shift. The original");
  });

  test("gives each check the history so far", () => {
    let longest = 0;
    let complete = true;
    const growing = always((nodes) => {
      longest = Math.max(longest, nodes.history.length);
      const sent = nodes.history.filter(({ kind }) => kind === "sent").length;
      complete &&= nodes.history.length - sent <= sent;
      return true;
    });
    expect(verify(rewritten, [growing]).verdict).toBe("refines");
    expect(complete).toBe(true);
    expect(longest).toBe(16); // two clients with four operations each, each sent and answered
  });

  test("sees only durable state after a restart", () => {
    expect(verify(rewritten, []).verdict).toBe("refines");
    const { violations } = verify(rewritten, [], { seeds: 300, faults: true });
    // The crash loses the volatile wishes but not the durable shifts.
    expect(violations[0]?.summary).toContain('"Rota.onlyWishesComeTrue" does not hold');
    expect(violations[0]?.trace.some((line) => line.endsWith("crashed and restarted"))).toBe(true);
  });

  test("produces the same runs with and without an invariant", () => {
    const reading = always((nodes) => nodes.all(Rota).every((node) => inspect(node, { getters: true }) !== ""));
    expect(verify(rewritten, [reading]).coverage).toEqual(verify(rewritten, []).coverage);
  });
});

test("includes the error of a throwing invariant in the summary", () => {
  const { violations } = verify(undefined, [
    always(() => {
      throw new Error("two of them");
    }),
  ]);
  expect(violations[0]?.summary).toContain("Error: two of them");
});

test("checks an invariant once if both a role and the system declare it", () => {
  // The watchdog repeats a run that was slow, so the total depends on the machine.
  const countChecks = (invariants: SystemDefinition["invariants"]): number => {
    asked.inLatestReplay = 0;
    verify(undefined, invariants, { seeds: 1 });
    return asked.inLatestReplay;
  };
  const ofRoleAlone = countChecks([]);
  expect(ofRoleAlone).toBeGreaterThan(0);
  expect(countChecks(invariantsOf(Rota))).toBe(ofRoleAlone);
});

test("blames the rewrite, not an invariant, for a run that the original cannot produce", () => {
  const { violations } = verifySystem({
    system: { ...lockServer, invariants: [always(() => false)] },
    rewritten: releaseDecoupled,
    seeds: 300,
    stopAfter: 300,
  });
  expect(violations.some(({ kind }) => kind !== "invariant")).toBe(true);
});

test("checks invariants in the witness when the strict replay fails", () => {
  const signed = always((nodes) => nodes.history.every(({ kind }) => kind === "sent"));
  const options = { rewritten: countedInSets, seeds: 40, clients: 3, stopAfter: 40 };
  const held = verifySystem({ system: petition, ...options });
  const broken = verifySystem({ system: { ...petition, invariants: [signed] }, ...options });
  const inWitness = broken.violations.length;
  expect(held.coverage.witnessRuns).toBeGreaterThan(0);
  expect(broken.coverage.witnessRuns).toBe(held.coverage.witnessRuns);
  expect(inWitness).toBe(held.coverage.runs - held.coverage.idleRuns);
  expect(broken.violations.every(({ kind }) => kind === "invariant")).toBe(true);
});
