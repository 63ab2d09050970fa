/**
 * Checks the invariants of the IR that the analysis relies on, and so finds faults of the desugaring. Each temporary is
 * assigned once and before its use, each variable is in scope, and each `br` names a label around it.
 *
 * Accepted, for the statement `return m`:
 *
 *     %0 = get m
 *     br L0 %0
 *
 * Reported, because nothing has assigned `%1`:
 *
 *     %0 = get m
 *     br L0 %1
 */
import { operandsOf } from "../../plugin/core/ir/uses.ts";
import { printPlace, type Span } from "../../plugin/model/span.ts";
import type { IrFunction, Instruction, Label, Block, Slot, Temp } from "../../plugin/core/ir/ir.ts";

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
    checkByKind(instruction, scope);
    if ("to" in instruction) define(span, instruction.to, scope);
  }

  function checkByKind(instruction: Instruction, scope: Scope): void {
    const { span } = instruction;
    switch (instruction.op) {
      case "declare":
        scope.slots.add(instruction.slot);
        break;
      case "closure":
        problems.push(...verify(instruction.code()));
        break;
      case "statement":
        for (const inner of instruction.body) check(inner, scope);
        break;
      case "block":
      case "loop":
        enter(span, instruction.region, scope, instruction.label);
        break;
      case "each":
        enter(span, instruction.region, scope, instruction.label, instruction.item);
        break;
      case "if":
        enter(span, instruction.then, scope);
        enter(span, instruction.otherwise, scope);
        break;
      case "try":
        enter(span, instruction.region, scope);
        enter(span, instruction.handler, scope, undefined, instruction.caught);
        break;
      case "br":
        if (!scope.labels.includes(instruction.label))
          report(span, `the label ${String(instruction.label)} does not enclose the branch`);
        break;
      case "set":
        if (!instruction.slot.mutable && instruction.initializes !== true)
          report(span, `the constant \`${instruction.slot.name}\` is assigned`);
        break;
      default:
    }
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
