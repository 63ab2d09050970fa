/**
 * Separates the instructions of the edited handler from the rest of the program. An edit changes neither the rest nor
 * its order, so a position in `others` denotes the same code before and after it.
 */
import type { IrFunction, IrProgram } from "../ir/ir.ts";
import { instructionsOf, regionsOf } from "../ir/uses.ts";

/** Each set has functions, blocks, instructions, variables and spans. */
export interface EditedCode {
  readonly handler: IrFunction;
  readonly own: ReadonlySet<object>;
  readonly others: ReadonlySet<object>;
}

export function separateEdited(program: IrProgram, isEdited: (code: IrFunction) => boolean): EditedCode | undefined {
  const [own, others] = [new Set<object>(), new Set<object>()];
  let handler: IrFunction | undefined;
  const visit = (code: IrFunction, outer: Set<object>): void => {
    if (outer.has(code)) return;
    outer.add(code).add(code.span);
    if (isEdited(code)) handler = code;
    const parts = code === handler ? own : outer;
    for (const slot of [code.self, code.target, code.rest, ...code.parameters]) if (slot) parts.add(slot);
    parts.add(code.region);
    const instructions = instructionsOf(code.region);
    for (const instruction of instructions) if (instruction.op === "closure") visit(instruction.code(), parts);
    for (const instruction of instructions) {
      parts.add(instruction).add(instruction.span);
      for (const region of regionsOf(instruction)) parts.add(region);
      if (instruction.op === "declare") parts.add(instruction.slot);
      if ("slot" in instruction && parts === others) parts.add(instruction.slot);
    }
  };
  for (const code of program.modules) visit(code, others);
  for (const part of others) own.delete(part);
  return handler && { handler, own, others };
}
