/**
 * What arrives in a message is frozen, and shares nothing. So an object that the handler made, or read from state, must
 * not be kept where the statement goes to: there it could not be changed any more.
 */
import type { LocalUse, Operand, Region, WriteEffect } from "../../model/effect.ts";
import type { Role } from "../../model/protocol.ts";
import { contains, type Span } from "../../model/span.ts";
import type { SliceBlocker, Surroundings } from "./slice.ts";
import { isReceivedWhole, isScalarType } from "./copies.ts";
import { occursIn, textWithout } from "./occurrences.ts";
import { shapeAt } from "../monotonicity/terms/locations.ts";

/** A write inside `region` that may keep one of these values, if it is an object that is not part of a message. */
export function findStoredCopy(
  around: Surroundings,
  region: Region,
  uses: readonly LocalUse[],
  ahead: readonly Operand[],
): SliceBlocker | undefined {
  const reached = new Set(uses.filter((use) => !isReceivedWhole(around.handler, use)).map(({ name }) => name));
  const spans = ahead.filter(({ type }) => !isScalarType(type)).map(({ span }) => span);
  if (reached.size + spans.length === 0) return undefined;
  const mentions = ({ span }: Step): string | undefined => {
    const text = around.text(span) ?? "";
    const name = [...reached].find((one) => occursIn(text, one));
    const operand = spans.find((one) => contains(span, one));
    return name ?? (operand === undefined ? undefined : around.text(operand));
  };
  const steps = stepsOf(around, region);
  const isSome = (name: string, is: (type: string) => boolean): boolean => typesIn(region, name).some(is);
  // In a loop an earlier statement may get what a later one has named.
  for (let known = -1; known < reached.size;) {
    known = reached.size;
    for (const step of steps) {
      if (mentions(step) === undefined) continue;
      for (const name of step.names) if (isSome(name, (type) => !isScalarType(type))) reached.add(name);
      for (const name of step.changes) if (isSome(name, holdsObjects)) reached.add(name);
    }
  }
  for (const effect of around.body.effects) {
    const step = steps.find(({ effects }) => effects.includes(effect.id));
    if (effect.kind !== "write" || step === undefined || !keepsObject(around.role, effect)) continue;
    const name = mentions(step);
    if (name !== undefined) return { kind: "kept-copy", name, effect, region };
  }
  return undefined;
}

/** A statement with all that it calls, where objects have other names; or the head of one that has others inside. */
interface Step {
  readonly span: Span;
  readonly effects: readonly number[];
  /** What it declares and assigns. */
  readonly names: readonly string[];
  /** The names of objects that it changes, and may put something into. */
  readonly changes: readonly string[];
}

function stepsOf(around: Surroundings, region: Region): readonly Step[] {
  const inside = region.children.filter((child) => contains(region.span, child.span));
  const pieces = inside.map(({ span }) => span);
  // The statements of a function that is called in the head of a loop or branch are among those of the region.
  const callsFunction = /=>|\bfunction\b/.test(textWithout(around.text(region.span) ?? "=>", region.span, pieces));
  const statements = callsFunction ? [] : inside;
  const own = <T>(all: (one: Region) => readonly T[]): readonly T[] => {
    const theirs = new Set(statements.flatMap(all));
    return all(region).filter((one) => !theirs.has(one));
  };
  const head = { span: region.span, effects: own((one) => one.effects), names: own(namesIn), changes: own(changesIn) };
  return [head, ...statements.flatMap((child) => stepsOf(around, child))];
}

function namesIn({ declares, assigns, children }: Region): readonly string[] {
  return [...declares, ...assigns, ...children.flatMap(namesIn)];
}

function changesIn({ changes, children }: Region): readonly string[] {
  return [...changes, ...children.flatMap(changesIn)];
}

function typesIn(region: Region, name: string): readonly string[] {
  const own = region.uses.filter((use) => use.name === name).map(({ type }) => type);
  return [...own, ...region.children.flatMap((child) => typesIn(child, name))];
}

/** Whether there may be objects in a value of this type, other than itself. */
function holdsObjects(type: string): boolean {
  const found = /^(?:readonly\s+)?(?:(?:Readonly)?(?:Set|Map|Array)<([^<>[\]{}]*)>|([^<>[\]{}]*)\[\])$/.exec(type);
  const contents = found?.[1] ?? found?.[2];
  return contents === undefined || !isScalarType(contents.replace(/[(),]/g, " "));
}

/** Whether what is written may be an object. */
function keepsObject(role: Role, { cell, value }: WriteEffect): boolean {
  return value !== undefined && shapeAt(role, cell)?.kind !== "scalar";
}
