/** Some of these programs use `Object.prototype.__proto__`, which a host of another test file would replace. */
import type { Instruction, IrProgram } from "../../../../plugin/core/ir/ir.ts";
import { verify } from "../../../support/verifyIr.ts";
import { Halt, type RunOptions } from "../../../support/core/interpreter.ts";
import { desugarBodies, traceOfIr, traceOfV8 } from "../../../support/core/programs.ts";
import { BODIES, CLASSES } from "./bodies.ts";

const GROUPS = [
  ...Object.entries(BODIES).map(([name, bodies]) => ({ name, bodies, options: undefined })),
  { name: "classes whose fields are assigned", bodies: CLASSES, options: { useDefineForClassFields: false } },
];

describe.each(GROUPS)("the translation of $name behaves as V8 does", ({ bodies, options }) => {
  let programs: readonly IrProgram[] = [];
  beforeAll(() => {
    programs = desugarBodies(bodies, options);
  });

  test.each(bodies.map((body, index) => [body, index] as const))("%s", (body, index) => {
    const program = programs[index] as IrProgram;
    expect(program.modules.flatMap(verify)).toEqual([]);
    expect(traceOfIr(program)).toEqual(traceOfV8(body, options));
  });
});

describe("the comparison with V8 detects a seeded fault", () => {
  const faults: Record<string, [string, NonNullable<RunOptions["intercept"]>]> = {
    "a property is assigned instead of defined": [
      "literals",
      (step) => (step.op === "define" ? { ...step, op: "store" } : undefined),
    ],
    "a call loses its receiver": [
      "optional chains",
      (step): Instruction | undefined => (step.op === "call" ? { ...step, receiver: step.callee } : undefined),
    ],
    "a rest keeps the named properties": [
      "patterns",
      (step) => (step.op === "spread" ? { ...step, except: [] } : undefined),
    ],
    "`++` does not convert its operand": [
      "operators",
      (step) => (step.op === "unary" && step.operator === "numeric" ? { ...step, operator: "string" } : undefined),
    ],
  };

  test.each(Object.entries(faults))("%s", (_, [group, intercept]) => {
    const bodies = BODIES[group] ?? [];
    const differs = (program: IrProgram): boolean =>
      traceOfIr(program, { intercept }).join() !== traceOfIr(program).join();
    expect(desugarBodies(bodies).some(differs)).toBe(true);
  });
});

test("a program cannot catch the halt at an opaque instruction or at the step limit", () => {
  for (const program of desugarBodies(["try { eval('1'); } catch {}", "try { for (;;); } catch {}"])) {
    expect(() => traceOfIr(program, { maxSteps: 1000 })).toThrow(Halt);
  }
});
