/** Computes the edits to a member that a component retains. */
import { callEdits } from "./forwardCall.ts";
import type { OutputClass } from "../outputClasses.ts";
import { parameterEdits, readParameterList, type ParameterList } from "./parameterEdits.ts";
import type { Edit } from "../text/pieceWriter.ts";
import { remainingRanges, type OutgoingSlice, type SelectedCode, type RetainedMember } from "./selectCode.ts";
import { freeNames, readSourceText, subtract, type Range, type SourceText } from "../text/sourceText.ts";

/** A component to which this one sends forwards. */
export interface Neighbour {
  readonly component: string;
  /** The generated field that holds the `component()` reference. */
  readonly field: string;
  readonly output: OutputClass;
}

export interface EditedMember extends RetainedMember {
  readonly edits: readonly Edit[];
  /** The ranges of the member's text that survive the edits. */
  readonly remaining: readonly Range[];
}

/** @param keepsDecorators True when Riven's decorators on the member apply in this component. */
export function editMember(
  retained: RetainedMember,
  keepsDecorators: boolean,
  selected: SelectedCode,
  neighbours: readonly Neighbour[],
  source: SourceText,
): EditedMember {
  const { classMember, outgoing } = retained;
  const modifiers = classMember.member.decorators
    .filter(({ start }) => !(keepsDecorators && source.text.startsWith("@", start)))
    .map((modifier) => removeWithSpace(modifier, source.text));
  const calls = forwardCallEdits(outgoing, neighbours, source);
  const code = remainingRanges(classMember, outgoing).flatMap((range) => subtract(range, modifiers));
  const parameters = editsOfParameters(retained, selected, code, calls, source);
  const removed = parameters.filter(({ text }) => text === "");
  return {
    ...retained,
    edits: [...modifiers, ...calls, ...parameters],
    remaining: code.flatMap((range) => subtract(range, removed)),
  };
}

function editsOfParameters(
  { classMember, outgoing }: RetainedMember,
  { members, needed }: SelectedCode,
  code: readonly Range[],
  calls: readonly Edit[],
  source: SourceText,
): readonly Edit[] {
  const { name, kind } = classMember.member;
  if (outgoing.length === 0 && kind !== "constructor") return []; // the method is unchanged
  const list = readParameterList(classMember, source);
  if (list === undefined) return [];
  const used = new Set([
    ...freeNames(source, [...code.flatMap((range) => subtract(range, [list])), ...defaultsIn(list)]).keys(),
    ...calls.flatMap(({ text }) => [...freeNames(readSourceText(text), [{ start: 0, end: text.length }]).keys()]),
  ]);
  const isCalledHere = kind !== "handler" || members.some(({ classMember: { member } }) => member.uses.includes(name));
  return parameterEdits(list, used, needed, isCalledHere);
}

/** Returns the ranges of the parameters' types and default values, which may refer to other parameters. */
function defaultsIn({ parameters }: ParameterList): readonly Range[] {
  return parameters.flatMap(({ names, end }) => {
    const last = names.at(-1);
    return last === undefined ? [] : [{ start: last.end, end }];
  });
}

/** Returns the edits that replace moved statements with calls to their forwards. */
export function forwardCallEdits(
  outgoing: readonly OutgoingSlice[],
  neighbours: readonly Neighbour[],
  source: SourceText,
): readonly Edit[] {
  return outgoing.flatMap((moved) => {
    const neighbour = neighbours.find(({ component }) => component === moved.target);
    return neighbour === undefined ? [] : callEdits(moved, neighbour.field, source);
  });
}

/** Returns an edit that removes a range and the white space after it. */
export function removeWithSpace({ start, end }: Range, text: string): Edit {
  const space = /^\s*/.exec(text.slice(end))?.[0] ?? "";
  return { start, end: end + space.length, text: "" };
}
