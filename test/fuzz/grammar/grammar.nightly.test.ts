import { LIBRARY_FILE, type Instruction } from "../../../plugin/core/ir/ir.ts";
import type { Effect, HandlerBody } from "../../../plugin/model/effect.ts";
import type { Role } from "../../../plugin/model/protocol.ts";
import type { Cell, Term } from "../../../plugin/model/term.ts";
import { byTier } from "../../support/tier.ts";
import { sketchOf } from "./derivation.ts";
import { CHECKS, openPrograms, shrink, type Options } from "./examine.ts";
import { printProgram } from "./printProgram.ts";

const FIRST_SEED = Number(process.env["RIVEN_SEED"] ?? 1);
const programs = Array.from({ length: byTier({ standard: 100, nightly: 1000 }) }, (_, i) =>
  printProgram(sketchOf(FIRST_SEED + i), String(FIRST_SEED + i)),
);
const { examine } = openPrograms(programs);

function inBodies(change: (body: HandlerBody) => Partial<HandlerBody>): (role: Role) => Role {
  return (role) => ({
    ...role,
    handlers: role.handlers.map((handler) => ({
      ...handler,
      body: handler.body && { ...handler.body, ...change(handler.body) },
    })),
  });
}

function inEffects(change: (effect: Effect) => Effect | readonly Effect[]): (role: Role) => Role {
  return inBodies(({ effects }) => ({ effects: effects.flatMap(change) }));
}

/** Claims that every keyed access uses this key first. */
function keyedBy(key: Term): (role: Role) => Role {
  const rekey = <T extends { readonly cell: Cell }>(access: T): T => ({
    ...access,
    cell: { ...access.cell, keys: access.cell.keys.map((old, i) => (i === 0 ? key : old)) },
  });
  return inBodies(({ reads, effects }) => ({
    reads: reads.map(rekey),
    effects: effects.map((effect) => ({
      ...(effect.kind === "write" ? rekey(effect) : effect),
      reads: effect.reads.map(rekey),
    })),
  }));
}

const shortened = new WeakSet<Instruction>();

/** Leaves each `for...of` at the end of its first iteration. */
function stopEarly(step: Instruction): Instruction {
  if (step.op !== "each" || shortened.has(step)) return step;
  const { span, region } = step;
  const label = -1 - step.label;
  const once: Instruction = { ...step, region: { body: [...region.body, { op: "br", span, label }] } };
  shortened.add(once);
  return { op: "block", span, to: -1, label, region: { body: [once] } };
}

function subtractForAdd(step: Instruction): Instruction {
  return step.op === "binary" && step.operator === "+" ? { ...step, operator: "-" } : step;
}

/** Takes the other branch of each `if` statement of the program. */
function swapBranches(step: Instruction): Instruction {
  const isStatement = step.op === "if" && step.then.body[0]?.op === "statement" && step.span.file !== LIBRARY_FILE;
  return isStatement ? { ...step, then: step.otherwise, otherwise: step.then } : step;
}

const footprints = (distort: (role: Role) => Role): Options => ({ checks: ["footprints"], distort });
const DROPPED_READS = footprints(inBodies(() => ({ reads: [] })));
const negate = (effect: Effect): Effect => ({
  ...effect,
  guard: effect.guard.map((one) => ({ ...one, negated: !one.negated })),
});

/** Claims that nothing decides the value of a send. */
const forgetDependences = (effect: Effect): Effect => {
  if (effect.kind !== "send" || effect.payload?.kind !== "record") return effect;
  const value: Term = { kind: "opaque", id: 0, inputs: [], why: "a seeded fault", span: effect.span };
  return { ...effect, payload: { ...effect.payload, fields: { ...effect.payload.fields, value } } };
};

const FAULTS: readonly (readonly [name: string, kind: string, options: Options])[] = [
  ["loops that stop early", "wrong desugaring", { checks: ["desugaring"], intercept: stopEarly }],
  ["a wrong operator", "wrong value", { checks: ["values"], intercept: subtractForAdd }],
  ["a branch that is taken to be dead", "unreached instruction", { checks: ["values"], intercept: swapBranches }],
  ["dropped reads", "missing read", DROPPED_READS],
  ["dropped writes", "missing write", footprints(inEffects((effect) => (effect.kind === "write" ? [] : effect)))],
  ["dropped sends", "missing send", footprints(inEffects((effect) => (effect.kind === "send" ? [] : effect)))],
  ["dropped throw sites", "missing exception", footprints(inBodies(() => ({ throws: [] })))],
  ["dropped dependences", "missing dependence", footprints(inEffects(forgetDependences))],
  ["a wrong key", "missing write", footprints(keyedBy({ kind: "sender" }))],
  ["negated guards", "wrong guard", footprints(inEffects(negate))],
  ["dropped guards", "effect that does not happen", footprints(inEffects((effect) => ({ ...effect, guard: [] })))],
  [
    "state that counts as configuration",
    "changed configuration",
    footprints((role) => ({
      ...role,
      fields: role.fields.map((field) =>
        field.is.kind === "state" ? { ...field, is: { kind: "configuration" } } : field,
      ),
    })),
  ],
  [
    "a partitioning by a wrong key",
    "wrong partitioning",
    { checks: ["partitions"], distort: keyedBy({ kind: "sender" }) },
  ],
];

describe("the grammar fuzzer", () => {
  it("finds no fault in the compiler", () => {
    const totals = new Map<string, number>();
    const count = (name: string, amount = 1): void => void totals.set(name, (totals.get(name) ?? 0) + amount);
    const faults = programs.flatMap((program) => {
      const fault = examine(program, { checks: CHECKS }, count);
      return fault === undefined ? [] : [{ seed: program.name, ...fault }];
    });
    expect(faults).toEqual([]);
    for (const name of [
      "results checked",
      "accesses checked",
      "guards evaluated",
      "values compared",
      "dependences compared",
      "exceptions checked",
      "partitionings with state",
    ])
      expect([name, (totals.get(name) ?? 0) >= 10]).toEqual([name, true]);
  });

  it.each(FAULTS)("catches %s", (_, kind, options) => {
    expect(programs.some((program) => examine(program, options)?.kind === kind)).toBe(true);
  });

  it("shrinks a failing program", async () => {
    const failing = programs.find((program) => examine(program, DROPPED_READS)?.kind === "missing read");
    const shrunk = await shrink(Number(failing?.name), "missing read", DROPPED_READS, 60_000);
    expect(shrunk?.program.messages.length).toBeLessThanOrEqual(2);
    expect(shrunk?.program.source.match(/void \{ ; \}/g)?.length).toBeGreaterThanOrEqual(1);
  });
});
