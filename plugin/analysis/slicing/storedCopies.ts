/**
 * A forwarded value arrives frozen and without aliases. A moved statement must therefore not store an object that the
 * handler created or read from state: the original would be mutable, but the stored copy would not.
 */
import type { LocalUse, Operand, Region, WriteEffect } from "../../model/effect.ts";
import type { Role } from "../../model/protocol.ts";
import { contains, type Span } from "../../model/span.ts";
import type { SliceBlocker, SliceContext } from "./slice.ts";
import { isFromPayload, isScalarType } from "./aliasing.ts";
import { occursIn, textWithout } from "./occurrences.ts";
import { shapeAt } from "../monotonicity/terms/locations.ts";

/** Finds a write in `region` that may store a captured or hoisted object that did not come from the payload. */
export function findStoredCopy(
  context: SliceContext,
  region: Region,
  uses: readonly LocalUse[],
  hoisted: readonly Operand[],
): SliceBlocker | undefined {
  const reached = new Set(uses.filter((use) => !isFromPayload(context.handler, use)).map(({ name }) => name));
  const spans = hoisted.filter(({ type }) => !isScalarType(type)).map(({ span }) => span);
  if (reached.size + spans.length === 0) return undefined;
  const mentions = ({ span }: Step): string | undefined => {
    const text = context.text(span) ?? "";
    const name = [...reached].find((one) => occursIn(text, one));
    const operand = spans.find((one) => contains(span, one));
    return name ?? (operand === undefined ? undefined : context.text(operand));
  };
  const steps = stepsOf(context, region);
  const isSome = (name: string, is: (type: string) => boolean): boolean => typesIn(region, name).some(is);
  // Iterate to a fixed point: in a loop, an earlier statement may use a name that a later one assigns.
  for (let known = -1; known < reached.size;) {
    known = reached.size;
    for (const step of steps) {
      if (mentions(step) === undefined) continue;
      for (const name of step.names) if (isSome(name, (type) => !isScalarType(type))) reached.add(name);
      for (const name of step.changes) if (isSome(name, holdsObjects)) reached.add(name);
    }
  }
  for (const effect of context.body.effects) {
    const step = steps.find(({ effects }) => effects.includes(effect.id));
    if (effect.kind !== "write" || step === undefined || !mayStoreObject(context.role, effect)) continue;
    const name = mentions(step);
    if (name !== undefined) return { kind: "stored-copy", name, effect, region };
  }
  return undefined;
}

/** A simple statement with the functions that it calls, or the header of a compound statement. */
interface Step {
  readonly span: Span;
  readonly effects: readonly number[];
  /** The names that the step declares or assigns. */
  readonly names: readonly string[];
  /** The names of the objects that the step mutates, and may therefore store a value in. */
  readonly changes: readonly string[];
}

function stepsOf(context: SliceContext, region: Region): readonly Step[] {
  const inside = region.children.filter((child) => contains(region.span, child.span));
  const pieces = inside.map(({ span }) => span);
  // The region's children include the statements of a function that a loop or branch calls in its header.
  const callsFunction = /=>|\bfunction\b/.test(textWithout(context.text(region.span) ?? "=>", region.span, pieces));
  const statements = callsFunction ? [] : inside;
  const own = <T>(all: (one: Region) => readonly T[]): readonly T[] => {
    const theirs = new Set(statements.flatMap(all));
    return all(region).filter((one) => !theirs.has(one));
  };
  const head = { span: region.span, effects: own((one) => one.effects), names: own(namesIn), changes: own(changesIn) };
  return [head, ...statements.flatMap((child) => stepsOf(context, child))];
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

/** Tests whether a value of this type may contain nested objects. */
function holdsObjects(type: string): boolean {
  const found = /^(?:readonly\s+)?(?:(?:Readonly)?(?:Set|Map|Array)<([^<>[\]{}]*)>|([^<>[\]{}]*)\[\])$/.exec(type);
  const contents = found?.[1] ?? found?.[2];
  return contents === undefined || !isScalarType(contents.replace(/[(),]/g, " "));
}

function mayStoreObject(role: Role, { cell, value }: WriteEffect): boolean {
  return value !== undefined && shapeAt(role, cell)?.kind !== "scalar";
}
