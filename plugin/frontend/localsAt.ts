/** Resolves the local variables in a piece of source for code that has only its span. */
import type { Span } from "../model/span.ts";
import type { OpenProject } from "./project/project.ts";
import { variablesIn } from "./regions/locals.ts";
import { nodeAround } from "./syntax/walk.ts";

export interface LocalVariable {
  readonly name: string;
  /** The offset of its declaration. */
  readonly declaredAt: number;
  readonly isReassigned: boolean;
}

/** Lists the variables that the smallest node around a span uses and does not declare. */
export function localsAt(open: OpenProject, { file, start, end }: Span): readonly LocalVariable[] {
  const source = open.program.getSourceFile(`${open.root}/${file}`);
  if (source === undefined) return [];
  return variablesIn(nodeAround(source, start, end), open.checker).map(
    ({ local: { symbol, declaration, assignments } }) => ({
      name: symbol.name,
      declaredAt: declaration.getStart(),
      isReassigned: assignments.length > 0,
    }),
  );
}
