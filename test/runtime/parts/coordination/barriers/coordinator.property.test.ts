import * as fc from "fast-check";
import { Coordinator } from "../../../../../runtime/parts/coordination/barriers/coordinator.ts";

describe("a coordinator", () => {
  it("decides every input once, in order, after all partitions have voted", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 5 }),
        fc.nat({ max: 20 }),
        fc.array(fc.tuple(fc.boolean(), fc.nat()), { maxLength: 200 }),
        (partitions, earlier, choices) => {
          const coordinator = new Coordinator<string>(partitions, earlier);
          const votes = new Array<number>(partitions).fill(earlier);
          let begun = earlier;
          const decided: number[] = [];
          const vote = (partition: number): void => {
            const last = votes[partition] ?? 0;
            if (last === begun) return;
            votes[partition] = last + 1;
            const made = coordinator.vote(last + 1, partition);
            expect(made).toEqual(
              Math.min(...votes) === last + 1 && made !== undefined
                ? { round: last + 1, input: `#${String(last + 1)}` }
                : undefined,
            );
            if (made !== undefined) decided.push(made.round);
            expect(coordinator.vote(last + 1, partition)).toBeUndefined(); // a duplicate vote
            expect(coordinator.decided).toBe(Math.min(...votes));
            expect(coordinator.inFlight).toBe(begun - Math.min(...votes));
          };
          for (const [begins, choice] of choices) {
            if (begins) expect(coordinator.begin(`#${String(begun + 1)}`)).toBe(++begun);
            else vote(choice % partitions);
          }
          for (let i = 0; i < partitions * choices.length; i++) vote(i % partitions);
          expect(decided).toEqual(Array.from({ length: begun - earlier }, (_, n) => earlier + 1 + n));
        },
      ),
    );
  });

  it("throws on a vote for an unknown round", () => {
    expect(() => new Coordinator<string>(2).vote(1, 0)).toThrow(/no such round/);
  });
});
