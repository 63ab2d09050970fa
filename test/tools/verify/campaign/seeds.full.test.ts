import { On, peer, Role, type Ref } from "riven";
import { verifySystem } from "../../../../tools/verify/index.ts";
import { instances, system } from "../../../../runtime/system/declareSystem.ts";
import * as voting from "../../../fixtures/verify/voting.ts";

const { voting: asWritten, rewrittenVoting } = voting;

test("makes one run for each seed, and counts what the runs exercised", () => {
  const { verdict, coverage } = verifySystem({ system: asWritten, rewritten: rewrittenVoting, seeds: 40 });
  expect(verdict).toBe("refines");
  expect(coverage.distinctTraces).toBeGreaterThan(20);
  expect(coverage.runs).toBe(40);
  expect(coverage.steps).toBeGreaterThan(40 * 10);
  expect(coverage.writingRuns).toBe(40);
});

test("reproduces a violation from its seed", () => {
  const wrong = { system: asWritten, rewritten: voting.votingWithBrittleBroadcaster };
  const found = verifySystem({ ...wrong, seeds: 200, stopAfter: 6 }).violations;
  expect(found.length).toBeGreaterThan(0);
  for (const { seed, runs, summary } of found) {
    expect(runs).toBe(seed);
    const [again] = verifySystem({ ...wrong, seeds: 1, firstSeed: seed }).violations;
    expect(again).toMatchObject({ seed, runs: 1, summary });
  }
});

@Role({ external: true })
abstract class Caller {
  abstract answer(m: { n: number }): void;
}

@Role()
class Echo {
  private readonly other = peer(() => Wall);

  @On() ask(m: { n: number }, from: Ref<Caller>): void {
    from.answer(m);
    this.other.bounce(m);
  }

  @On() back(m: { n: number }): void {
    this.other.bounce(m);
  }
}

@Role()
class Wall {
  @On() bounce(m: { n: number }, from: Ref<Echo>): void {
    from.back(m);
  }
}

class Asker extends Caller {
  private readonly echo = peer(() => Echo);

  request(n: number): string {
    this.echo.ask({ n });
    return String(n);
  }

  answer(m: { n: number }): string {
    return String(m.n);
  }
}

test("does not pass a system that never reaches quiescence", () => {
  const restless = system({
    name: "restless",
    roles: [instances(Echo, 1), instances(Wall, 1)],
    clients: { driver: Asker },
  });
  const { verdict, violations, coverage } = verifySystem({ system: restless, seeds: 5, maxSteps: 300 });
  expect(verdict).toBe("bound reached");
  expect(violations).toEqual([]);
  expect(coverage).toMatchObject({ runs: 5, unfinishedRuns: 5, idleRuns: 0, steps: 1500 });
});
