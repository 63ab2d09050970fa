/**
 * Answers questions about a function's instructions that need no execution. For this function, `hasTry` and
 * `usesReceiver` hold, `librariesOf` lists `JSON`, and `constructedBy` lists `Job`:
 *
 *     parse(text: string) { try { return new Job(JSON.parse(text)); } catch { return this.fallback; } }
 */
import { memoise } from "../../model/term.ts";
import {
  PRIVATE_MEMBER,
  type IrFunction,
  type Instruction,
  type Block,
  type Slot,
  type Temp,
  type Arguments,
} from "./ir.ts";

export function regionsOf(instruction: Instruction): readonly Block[] {
  if (instruction.op === "if") return [instruction.then, instruction.otherwise];
  if (instruction.op === "try") return [instruction.handler, instruction.region];
  if (instruction.op === "statement") return [instruction];
  return "region" in instruction ? [instruction.region] : [];
}

export const instructionsOf = memoise(({ body }: Block): readonly Instruction[] =>
  body.flatMap((instruction) => [instruction, ...regionsOf(instruction).flatMap((region) => instructionsOf(region))]),
);

export const hasTry = memoise(({ region }: IrFunction): boolean =>
  instructionsOf(region).some(({ op }) => op === "try"),
);

/** Lists the members of the library that a region names, also in its functions. */
export function librariesOf(region: Block): readonly string[] {
  return instructionsOf(region).flatMap((instruction) => {
    if (instruction.op === "closure") return librariesOf(instruction.code().region);
    if (instruction.op === "library") return [instruction.name];
    return instruction.op === "opaque" ? (instruction.libraries ?? []) : [];
  });
}

/** Lists the constructs without a translation in a function, and in those that it creates. */
export function untranslatedUses({ region }: IrFunction): readonly Extract<Instruction, { readonly op: "opaque" }>[] {
  return instructionsOf(region).flatMap((instruction) => {
    if (instruction.op === "closure") return untranslatedUses(instruction.code());
    return instruction.op === "opaque" ? [instruction] : [];
  });
}

/** Lists the variables that an instruction itself names. */
export function slotsOf(instruction: Instruction): readonly Slot[] {
  if (instruction.op === "closure") return instruction.code().mentions;
  if (instruction.op === "opaque") return instruction.mentions;
  return "slot" in instruction ? [instruction.slot] : [];
}

/** Lists, for each statement that may end a function, the variables that the statements after it in its block use. */
export const usesAfterExits = memoise((code: IrFunction): ReadonlyMap<Instruction, readonly Slot[]> => {
  const found = new Map<Instruction, readonly Slot[]>();
  const exits = ({ body }: Block): boolean => {
    const later = new Set<Slot>();
    return body.reduceRight((any, instruction) => {
      const isExit = instruction.op === "throw" || (instruction.op === "br" && instruction.label === code.label);
      const mayExit = regionsOf(instruction).map(exits).includes(true) || isExit;
      if (mayExit && later.size > 0) found.set(instruction, [...later]);
      if (instruction.op === "statement") for (const slot of instruction.uses) later.add(slot);
      return any || mayExit;
    }, false);
  };
  exits(code.region);
  return found;
});

/** Tests whether unanalysed code that mentions a variable may give it another value. */
export function isAssignable({ mutable, isProperty }: Slot): boolean {
  return mutable || isProperty === true;
}

/**
 * Lists the variables whose classes a function, or one that it creates, instantiates with `new`. Undefined stands for a
 * computed class. The classes of the library are omitted.
 */
export function constructedBy(code: IrFunction): readonly (Slot | undefined)[] {
  const all = instructionsOf(code.region);
  const sourceOf = (temp: Temp): readonly (Slot | undefined)[] => {
    const source = definitionOf(all, temp);
    if (source?.op === "load") return sourceOf(source.object).map(() => undefined);
    return source?.op === "library" ? [] : [source?.op === "get" ? source.slot : undefined];
  };
  return all.flatMap((instruction) => {
    if (instruction.op === "closure") return constructedBy(instruction.code());
    if (instruction.op === "opaque") return instruction.mentions.filter(({ global }) => global !== undefined);
    return instruction.op === "construct" && instruction.target === undefined ? sourceOf(instruction.callee) : [];
  });
}

/** Tests whether a function, or one that it creates, may assign a `#` member. */
export function mayAssignPrivate({ region }: IrFunction): boolean {
  const all = instructionsOf(region);
  return all.some((instruction) => {
    if (instruction.op === "closure") return mayAssignPrivate(instruction.code());
    if (instruction.op !== "store") return instruction.op === "opaque";
    const key = definitionOf(all, instruction.key);
    return key?.op === "const" && String(key.value).includes(PRIVATE_MEMBER);
  });
}

export function definitionOf(all: readonly Instruction[], temp: Temp): Instruction | undefined {
  return all.find((instruction) => "to" in instruction && instruction.to === temp);
}

/** Tests whether a function, or an arrow function inside it, uses its own `this`. */
export function usesReceiver({ self, region }: IrFunction): boolean {
  return self !== undefined && instructionsOf(region).some((instruction) => slotsOf(instruction).includes(self));
}

/** Describes a function whose one statement returns a literal, a variable or a chain of named properties. */
export function returnedPath({
  region,
}: IrFunction): { readonly slot?: Slot; readonly keys: readonly unknown[] } | undefined {
  const all = instructionsOf(region).filter(({ op }) => op !== "statement");
  const keys: unknown[] = [];
  const last = all.at(-1);
  let source = last?.op === "br" && last.value !== undefined ? definitionOf(all, last.value) : undefined;
  for (; source?.op === "load"; source = definitionOf(all, source.object)) {
    const key = definitionOf(all, source.key);
    keys.unshift(key?.op === "const" ? key.value : undefined);
  }
  // The function consists of the root, a key and a load for each property, and the return.
  if (all.length !== 2 * keys.length + 2) return undefined;
  if (source?.op === "get") return { slot: source.slot, keys };
  return source?.op === "const" ? { keys } : undefined;
}

export function operandsOf(instruction: Instruction): readonly Temp[] {
  return operandFields(instruction).filter((temp) => temp !== undefined);
}

function operandFields(instruction: Instruction): readonly (Temp | undefined)[] {
  const list = (args: Arguments): readonly Temp[] => ("spread" in args ? [args.spread] : args);
  switch (instruction.op) {
    case "const":
    case "declare":
    case "get":
    case "library":
    case "closure":
    case "regexp":
    case "block":
    case "loop":
    case "try":
    case "statement":
      return [];
    case "unary":
      return [instruction.operand];
    case "binary":
      return [instruction.left, instruction.right];
    case "template":
      return instruction.holes;
    case "set":
    case "br":
    case "throw":
    case "await":
    case "yield":
      return [instruction.value];
    case "alloc":
      return [instruction.prototype];
    case "load":
      return [instruction.object, instruction.key, instruction.receiver];
    case "store":
    case "define":
      return [instruction.object, instruction.key, instruction.value];
    case "accessor":
      return [instruction.object, instruction.key, instruction.getter, instruction.setter];
    case "append":
      return [instruction.array, instruction.value];
    case "spread":
      return [instruction.object, instruction.source, ...instruction.except];
    case "delete":
    case "has":
      return [instruction.object, instruction.key];
    case "class":
      return [instruction.constructs, instruction.prototype, instruction.base];
    case "call":
      return [instruction.callee, instruction.receiver, ...list(instruction.args)];
    case "construct":
      return [instruction.callee, instruction.target, ...list(instruction.args)];
    case "opaque":
      return instruction.values;
    case "if":
      return [instruction.test];
    case "each":
      return [instruction.iterable];
  }
}
