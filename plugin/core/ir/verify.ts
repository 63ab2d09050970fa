/** Checks the invariants of the IR that the analysis relies on. */
import { operandsOf } from "./uses.ts";
import { printPlace, type Span } from "../../model/span.ts";
import type { IrFunction, Instruction, Label, Block, Slot, Temp } from "./ir.ts";

/** What is visible at a point of a function. */
interface Scope {
  readonly temps: Set<Temp>;
  readonly slots: Set<Slot>;
  readonly labels: readonly Label[];
}

/** Returns a message for each violation in a function and in the functions that it creates. */
export function verify(code: IrFunction): readonly string[] {
  const problems: string[] = [];
  const report = (span: Span, problem: string): void => void problems.push(`${printPlace(span)}: ${problem}`);
  const [assigned, labelled] = [new Set<Temp>(), new Set<Label>([code.label])];
  const own = [code.self, code.target, ...code.parameters, code.rest].filter((slot) => slot !== undefined);

  function define(span: Span, temp: Temp, scope: Scope): void {
    if (assigned.has(temp)) report(span, `the temporary ${String(temp)} is assigned twice`);
    assigned.add(temp);
    scope.temps.add(temp);
  }

  function use(span: Span, temp: Temp | undefined, scope: Scope): void {
    if (temp !== undefined && !scope.temps.has(temp)) report(span, `the temporary ${String(temp)} is not defined`);
  }

  function enter(span: Span, region: Block, outer: Scope, label?: Label, temp?: Temp): void {
    const labels = label === undefined ? outer.labels : [...outer.labels, label];
    const scope = { temps: new Set(outer.temps), slots: new Set(outer.slots), labels };
    if (label !== undefined && labelled.has(label)) report(span, `the label ${String(label)} is not unique`);
    if (label !== undefined) labelled.add(label);
    if (temp !== undefined) define(span, temp, scope);
    for (const instruction of region.body) check(instruction, scope);
    use(span, region.result, scope);
  }

  function check(instruction: Instruction, scope: Scope): void {
    const { span } = instruction;
    if (span.file !== code.span.file || span.start > span.end) report(span, "the span is malformed");
    for (const temp of operandsOf(instruction)) use(span, temp, scope);
    for (const slot of slotsOf(instruction)) {
      if (!scope.slots.has(slot))
        report(span, `\`${slot.name}\` is neither declared nor among the function's mentions`);
    }
    if (instruction.op === "declare") scope.slots.add(instruction.slot);
    else if (instruction.op === "closure") problems.push(...verify(instruction.code()));
    else if (instruction.op === "statement") for (const inner of instruction.body) check(inner, scope);
    else if (instruction.op === "block" || instruction.op === "loop") {
      enter(span, instruction.region, scope, instruction.label);
    } else if (instruction.op === "each") enter(span, instruction.region, scope, instruction.label, instruction.item);
    else if (instruction.op === "if") {
      enter(span, instruction.then, scope);
      enter(span, instruction.otherwise, scope);
    } else if (instruction.op === "try") {
      enter(span, instruction.region, scope);
      enter(span, instruction.handler, scope, undefined, instruction.caught);
    } else if (instruction.op === "br" && !scope.labels.includes(instruction.label)) {
      report(span, `the label ${String(instruction.label)} does not enclose the branch`);
    } else if (instruction.op === "set") {
      const { slot, initializes } = instruction;
      if (!slot.mutable && initializes !== true) report(span, `the constant \`${slot.name}\` is assigned`);
    }
    if ("to" in instruction) define(span, instruction.to, scope);
  }

  enter(code.span, code.region, { temps: new Set(), slots: new Set([...code.mentions, ...own]), labels: [code.label] });
  return problems;
}

/** Lists the slots that must be in scope. A global slot is in scope for its initialisation and for closures. */
function slotsOf(instruction: Instruction): readonly Slot[] {
  const isLocal = (slot: Slot): boolean => slot.global === undefined;
  if (instruction.op === "get") return [instruction.slot];
  if (instruction.op === "set")
    return instruction.initializes ? [instruction.slot].filter(isLocal) : [instruction.slot];
  if (instruction.op === "closure") return instruction.code().mentions.filter(isLocal);
  return instruction.op === "opaque" ? instruction.mentions.filter(isLocal) : [];
}
