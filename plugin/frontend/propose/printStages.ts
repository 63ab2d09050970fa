/** Writes the edits that turn the statements of findStages.ts into `@Stage()` methods. */
import { ts } from "ts-morph";
import type { Edit } from "../../diagnostics/diagnostic.ts";
import { distinctBy } from "../../model/lists.ts";
import type { Span } from "../../model/span.ts";
import type { OpenProject } from "../project/project.ts";
import { scopeOf } from "../regions/locals.ts";
import { exitsOf } from "../regions/statements.ts";
import { roleDeclarations } from "../syntax/riven/roleDeclarations.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodeAround } from "../syntax/walk.ts";
import { findStages, nameOf, type FoundStage, type StageRequest } from "./findStages.ts";
import { freshName, importNames, insertAt, marginOf, replaceRange, styleOf } from "./sourceStyle.ts";

/**
 * The warning for an author who turns existing code into a stage.
 * The compiler cannot tell whether that code relies on a shared argument or on an exception.
 */
export const STAGE_CAUTION =
  "Check that nothing relies on the difference: a stage gets copies of its arguments, which must have their declared types, and its exception does not reach its caller.";

export interface PrintedStage {
  readonly name: string;
  /** Each parameter, and its properties in the form `command.key`. */
  readonly columns: readonly string[];
  /** Where the edit begins, and what it is, for an author who makes it by hand. */
  readonly span: Span;
  readonly instruction: string;
}

interface Parameter {
  readonly name: string;
  readonly type: ts.Type;
  readonly argument: string;
}

export interface MovedCode extends Omit<StageRequest, "owner" | "sends"> {
  readonly name: string;
  readonly sends: readonly Span[];
}

/** Returns undefined if the role has no code from which the stages of a component could be made. */
export function printStages(
  { sources, program, root, checker }: OpenProject,
  role: string,
  { name: component, ...code }: MovedCode,
): { readonly stages: readonly PrintedStage[]; readonly edits: readonly Edit[] } | undefined {
  const owner = roleDeclarations(sources).find(({ name }) => name === role)?.node.compilerNode;
  const sends = code.sends.flatMap(({ file: path, start, end }) => {
    const source = program.getSourceFile(`${root}/${path}`);
    return source === undefined ? [] : nodeAround(source, start, end);
  });
  const found = owner && findStages({ ...code, owner, sends }, checker);
  if (owner === undefined || found === undefined || found.length === 0) return undefined;
  const file = owner.getSourceFile();
  const taken = new Set(
    checker
      .getTypeAtLocation(owner)
      .getProperties()
      .map(({ name }) => name),
  );
  const printed = found.map((stage) => {
    const { member, isMethod } = stage;
    const parameters = parametersOf(stage, checker);
    const columns = parameters.flatMap(({ name, type }) => [
      name,
      ...type.getProperties().map((property) => `${name}.${property.name}`),
    ]);
    const span = spanOf(isMethod ? member : stage.statements[0], root);
    if (isMethod) {
      const edits = [insertAt(file, member.getStart(), "@Stage() ")];
      return { name: nameOf(member), columns, span, instruction: `put \`@Stage()\` on \`${nameOf(member)}\``, edits };
    }
    const caller = ts.isMethodDeclaration(member) ? nameOf(member).replace("#", "") : "run";
    const name = freshName(`${caller}In${component.charAt(0).toUpperCase()}${component.slice(1)}`, (used) =>
      taken.has(used),
    );
    taken.add(name);
    const declared = parameters.map(
      (each) => `${each.name}: ${checker.typeToString(each.type, member, ts.TypeFormatFlags.NoTruncation)}`,
    );
    const head = `@Stage() private ${name}(${declared.join(", ")}): void`;
    const last = file.getLineAndCharacterOfPosition(Math.max(...stage.statements.map(({ end }) => end))).line + 1;
    const lines = last === span.line ? `line ${String(last)}` : `lines ${String(span.line)} to ${String(last)}`;
    const instruction = `move ${lines} into \`${head}\`, and call that`;
    return { name, columns, span, instruction, edits: extract(stage, name, head, parameters) };
  });
  const isImported = checker.resolveName("Stage", file, ts.SymbolFlags.All, true) !== undefined;
  const imports = isImported ? [] : [importNames(file, "riven", ["Stage"])];
  // Two stages of one method are inserted at the same place.
  const places = Map.groupBy(
    printed.flatMap(({ edits }) => edits),
    ({ span }) => span.start,
  );
  const edits = [...places.values()].flatMap(([first, ...rest]) =>
    first === undefined ? [] : { ...first, newText: first.newText + rest.map(({ newText }) => newText).join("") },
  );
  const relative = (edit: Edit): Edit => ({ ...edit, span: { ...edit.span, file: relativePath(root, file.fileName) } });
  return { stages: printed, edits: [...imports, ...edits].map(relative) };
}

function parametersOf(
  { member, statements, isMethod, variables, reads }: FoundStage,
  checker: ts.TypeChecker,
): readonly Parameter[] {
  const parameter = (node: ts.Node, name = node.getText()): Parameter => ({
    name,
    type: checker.getTypeAtLocation(node),
    argument: node.getText(),
  });
  if (isMethod && ts.isMethodDeclaration(member)) return member.parameters.map(({ name }) => parameter(name));
  const { names } = scopeOf(statements[0], checker);
  return [
    ...variables.toSorted((a, b) => a.pos - b.pos).map((variable) => parameter(variable)),
    ...distinctBy(reads, (read) => read.getText()).map((read) =>
      parameter(
        read,
        freshName(read.name.text.replace("#", ""), (name) => names.includes(name)),
      ),
    ),
  ];
}

/** Replaces the statements by a call, and declares the stage after the member that had them. */
function extract(
  { member, statements, reads }: FoundStage,
  name: string,
  head: string,
  parameters: readonly Parameter[],
): readonly Edit[] {
  const file = member.getSourceFile();
  const { end: semicolon, indent } = styleOf(file);
  const [start, end] = [statements[0].getStart(), Math.max(...statements.map((statement) => statement.end))];
  const changes = [
    ...statements.flatMap(exitsOf).map((node) => ({ node, text: `return${semicolon}` })),
    ...reads.map((node) => ({
      node,
      text: parameters.find(({ argument }) => argument === node.getText())?.name ?? "",
    })),
  ];
  const body = changes
    .toSorted((a, b) => b.node.end - a.node.end)
    .reduce(
      (code, { node, text }) => code.slice(0, node.getStart() - start) + text + code.slice(node.end - start),
      file.text.slice(start, end),
    );
  const margin = marginOf(member);
  // The lines of a template are part of its value.
  const lines = /`[^`]*\n/.test(body) ? body : body.replaceAll(`\n${marginOf(statements[0])}`, `\n${margin}${indent}`);
  const method = `${head} {\n${margin}${indent}${lines}\n${margin}}`;
  return [
    replaceRange(
      file,
      start,
      end,
      `this.${name}(${parameters.map(({ argument }) => argument).join(", ")})${semicolon}`,
    ),
    insertAt(
      file,
      ts.getTrailingCommentRanges(file.text, member.end)?.at(-1)?.end ?? member.end,
      `\n\n${margin}${method}`,
    ),
  ];
}
