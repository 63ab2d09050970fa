/** Resolves the local variables in a piece of source for code that has only its span. */
import { ts } from "ts-morph";
import type { Span } from "../model/span.ts";
import type { OpenProject } from "./project/project.ts";
import { relativePath } from "./syntax/source/relativePath.ts";
import { variablesIn } from "./regions/locals.ts";

export interface LocalVariable {
  readonly name: string;
  /** The offset of its declaration. */
  readonly declaredAt: number;
  readonly isReassigned: boolean;
}

/** Lists the variables that the smallest node around a span uses and does not declare. */
export function localsAt(open: OpenProject, { file, start, end }: Span): readonly LocalVariable[] {
  const program = open.project.getProgram().compilerObject;
  const source = program.getSourceFiles().find(({ fileName }) => relativePath(open.root, fileName) === file);
  const smallest = (node: ts.Node): ts.Node =>
    ts.forEachChild(node, (child) => (child.getStart() <= start && end <= child.end ? smallest(child) : undefined)) ??
    node;
  if (source === undefined) return [];
  const checker = program.getTypeChecker();
  return variablesIn(smallest(source), checker).map(({ local: { symbol, declaration, assignments } }) => ({
    name: symbol.name,
    declaredAt: declaration.getStart(),
    isReassigned: assignments.length > 0,
  }));
}
