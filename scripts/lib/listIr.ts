import type { IrFunction } from "../../plugin/core/ir/ir.ts";
import { instructionsOf } from "../../plugin/core/ir/uses.ts";
import { desugarProgram } from "../../plugin/frontend/desugar/desugarProgram.ts";
import type { OpenProject } from "../../plugin/frontend/project/project.ts";
import { printPlace } from "../../plugin/model/span.ts";
import { printCode } from "./printCode.ts";

/** Prints each function of a protocol that has this name or, without a name, each module. */
export function listIr({ program, sources, root }: OpenProject, name?: string): readonly string[] {
  const entries = sources.map(({ compilerNode }) => compilerNode);
  const { modules } = desugarProgram(program, entries, root);
  const selected = name === undefined ? modules : modules.flatMap(functionsIn).filter((code) => code.name === name);
  return selected.map((code) => `// ${printPlace(code.span)}\n${printCode(code)}`);
}

function functionsIn({ region }: IrFunction): readonly IrFunction[] {
  return instructionsOf(region).flatMap((step) =>
    step.op === "closure" ? [step.code(), ...functionsIn(step.code())] : [],
  );
}
