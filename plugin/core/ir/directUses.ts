/**
 * Finds what a function does to the variables around it, as far as its text spells that out. It executes nothing, and
 * follows no call.
 *
 *     function configure(limit: number) {
 *       LIMITS.plans.free = limit; // found: a write at `LIMITS.plans.free`
 *       NAMES.push("free"); // found: a call of `push` on `NAMES`
 *       raise(LIMITS); // not found
 *     }
 */
import type { Span } from "../../model/span.ts";
import { memoise } from "../../model/term.ts";
import type { IrFunction, Instruction, Slot, Temp } from "./ir.ts";
import { instructionsOf } from "./uses.ts";

/** A variable followed by property names, such as `LIMITS.plans[i]`. Undefined stands for a computed name. */
export interface AccessPath {
  readonly slot: Slot;
  readonly names: readonly (string | undefined)[];
}

export interface DirectUse extends AccessPath {
  /**
   * `assign` replaces the variable, `write` changes a property, `call` calls `method`, and `return` hands the value
   * out.
   */
  readonly kind: "assign" | "write" | "call" | "return";
  readonly method?: string | undefined;
  readonly span: Span;
}

/**
 * The instruction that computes each temporary. For the read of a local constant, it is the one that computed its
 * value.
 */
type Definitions = ReadonlyMap<Temp | undefined, Instruction>;

/**
 * Lists the uses in a function and in those that it creates. It follows no call, so it misses a write in
 * `raise(TABLE)`.
 */
export const directUses = memoise((code: IrFunction): readonly DirectUse[] => {
  const instructions = instructionsOf(code.region);
  const definitions = definitionsIn(instructions);
  return [
    ...instructions.flatMap((instruction) => usesBy(instruction, code, definitions)),
    ...pathsOf(code.region.result, definitions).map((path): DirectUse => ({
      ...path,
      kind: "return",
      span: code.span,
    })),
  ].filter(({ slot }) => code.mentions.includes(slot));
});

function definitionsIn(instructions: readonly Instruction[]): Definitions {
  const definitions = new Map<Temp, Instruction>();
  const constants = new Map<Slot, Instruction | undefined>();
  for (const step of instructions) {
    if (step.op === "set" && !step.slot.mutable) constants.set(step.slot, definitions.get(step.value));
    else if (step.op === "get") definitions.set(step.to, constants.get(step.slot) ?? step);
    else if ("to" in step) definitions.set(step.to, step);
  }
  return definitions;
}

function usesBy(instruction: Instruction, code: IrFunction, definitions: Definitions): readonly DirectUse[] {
  const { span } = instruction;
  const uses = (kind: DirectUse["kind"], temp: Temp | undefined, method?: string): readonly DirectUse[] =>
    pathsOf(temp, definitions).map((path) => ({ ...path, kind, method, span }));
  switch (instruction.op) {
    case "closure":
      return directUses(instruction.code());
    case "set":
      return [{ kind: "assign", slot: instruction.slot, names: [], span }];
    case "store":
    case "delete":
      return uses("write", instruction.object);
    case "br":
      return instruction.label === code.label ? uses("return", instruction.value) : [];
    case "call": {
      const callee = definitions.get(instruction.callee);
      if (callee?.op !== "load") return [];
      const owner = definitions.get(callee.object);
      const method = nameIn(callee.key, definitions);
      const isAssign = owner?.op === "library" && owner.name === "Object" && method === "assign";
      const { args } = instruction;
      return isAssign && !("spread" in args) ? uses("write", args[0]) : uses("call", callee.object, method);
    }
    default:
      return [];
  }
}

function pathsOf(temp: Temp | undefined, definitions: Definitions): readonly AccessPath[] {
  const source = definitions.get(temp);
  switch (source?.op) {
    case "get":
      return [{ slot: source.slot, names: [] }];
    case "load":
      return pathsOf(source.object, definitions).map(({ slot, names }) => ({
        slot,
        names: [...names, nameIn(source.key, definitions)],
      }));
    case "if":
      return [source.then, source.otherwise].flatMap(({ result }) => pathsOf(result, definitions));
    default:
      return [];
  }
}

function nameIn(key: Temp, definitions: Definitions): string | undefined {
  const source = definitions.get(key);
  return source?.op === "const" ? String(source.value) : undefined;
}
