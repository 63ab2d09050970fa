/**
 * Helpers for proposing candidate fixes. A candidate need not be correct, because `fixChecker` compiles it before it is
 * offered.
 */
import { indentationAt } from "../loader/lines.ts";
import type { Edit, Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import type { LocalVariable } from "../frontend/localsAt.ts";
import type { Protocol } from "../model/protocol.ts";
import type { RequestedPlan } from "../model/requestedPlan.ts";
import type { ServiceVerdict } from "../model/serviceVerdict.ts";
import type { Span } from "../model/span.ts";
import { spanOfOffsets } from "../frontend/syntax/source/spanOf.ts";
import type { OpenProject } from "../frontend/project/project.ts";

export interface FixContext {
  readonly open: OpenProject;
  readonly protocol: Protocol;
  readonly plans: readonly RequestedPlan[];
  readonly services: readonly ServiceVerdict[];
  /** The source of the protocol and its plan, keyed by the paths that spans use. */
  readonly texts: ReadonlyMap<string, string>;
  readonly localsAt: (span: Span) => readonly LocalVariable[];
  readonly loopBodyAt: (loop: Span) => Span | undefined;
  readonly deepCopiesAt: (span: Span) => readonly Fix[];
}

/** Proposes candidate fixes for a diagnostic, best first. It must be cheap and does not validate them. */
export type Proposer = (diagnostic: Diagnostic, context: FixContext) => readonly Fix[];

export function textOf({ texts }: FixContext, { file, start, end }: Span): string {
  return texts.get(file)?.slice(start, end) ?? "";
}

/** Creates a span from character offsets. */
export function spanIn({ texts }: FixContext, file: string, start: number, end: number): Span {
  return spanOfOffsets({ text: texts.get(file) ?? "" }, start, end, file);
}

export function insertAt(context: FixContext, file: string, offset: number, newText: string): Edit {
  return { span: spanIn(context, file, offset, offset), newText };
}

/** Returns the indentation of the line on which a span starts. */
export function indentAt({ texts }: FixContext, { file, start }: Span): string {
  return indentationAt(texts.get(file)?.slice(0, start) ?? "", start);
}
