/** Chooses the edit for a service that uses code which Riven does not read. */
import { ts } from "ts-morph";
import type { DiagnosticDetails } from "../../diagnostics/createDiagnostic.ts";
import type { Edit } from "../../diagnostics/diagnostic.ts";
import { isTopLevel } from "../ahead/callGraph.ts";
import { specifierAround } from "../inPlace/foreignNames.ts";
import { contains } from "../syntax/contains.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import { spanOf, spanOfOffsets } from "../syntax/source/spanOf.ts";
import type { ServiceFacts } from "./facts.ts";
import { isDropped } from "./keys/uses.ts";

export function adviseOn(facts: ServiceFacts, uses: readonly ts.Node[]): DiagnosticDetails {
  const { checker, root } = facts.service.open;
  const [field] = facts.holders.get("")?.fields.keys() ?? [];
  const promise = `no key affects another through it, and the application affects none, promise that with \`isolated: [${field === undefined ? "" : `"${field}"`}]\``;
  const calls = [...new Set(uses.flatMap((use) => callAt(use) ?? []))];
  const ofPackages = calls.filter(
    (call) => !isOfStandardLibrary(checker.getResolvedSignature(call)?.declaration ?? call),
  );
  const computing = ofPackages.filter((call) => !isDropped(call, checker) && isWrappable(checker, call));
  if (computing[0] !== undefined)
    return {
      help: `if the result of \`${computing[0].expression.getText()}\` depends only on its arguments, call it in a top-level function that \`pure\` wraps. Otherwise, if ${promise}.`,
      fixes: [
        { title: "Call it through `pure`", edits: wrapInPure(root, computing[0], computing), addsAssumption: true },
      ],
    };
  const first =
    ofPackages.length === 0 && calls.length > 0
      ? ""
      : "wrap a function of its arguments in `pure`, or a logger in `sink`. Otherwise, ";
  return { help: `${first}if ${promise}. Or leave it in the application, and pass a handle.` };
}

/** Returns the call in `use.member(…)`, or the use itself if that is one. */
function callAt(use: ts.Node): ts.CallExpression | undefined {
  if (ts.isCallExpression(use)) return use;
  const { parent } = use;
  return (ts.isPropertyAccessExpression(parent) || ts.isCallExpression(parent)) && parent.expression === use
    ? callAt(parent)
    : undefined;
}

/** The callee must mean the same at the top of the module. Without arguments, the result is hardly a function of them. */
function isWrappable(checker: ts.TypeChecker, { expression, arguments: passed }: ts.CallExpression): boolean {
  let root = expression;
  while (ts.isPropertyAccessExpression(root)) root = root.expression;
  const declaration = ts.isIdentifier(root) ? checker.getSymbolAtLocation(root)?.declarations?.[0] : undefined;
  const isGlobal = declaration !== undefined && (isTopLevel(declaration) || specifierAround(declaration) !== undefined);
  return isGlobal && passed.length > 0;
}

/** Edits the module of the first call. The export lets the caller compute a key from the result. */
function wrapInPure(root: string, first: ts.Node, calls: readonly ts.CallExpression[]): readonly Edit[] {
  const file = first.getSourceFile();
  const callees = calls.map(({ expression }) => expression).filter((callee) => callee.getSourceFile() === file);
  const nameOf = (text: string): string =>
    `pure.${text}`.replaceAll(/[\s?.]+(.)/g, (_, letter: string) => letter.toUpperCase());
  const declarations = [...new Set(callees.map((callee) => callee.getText()))].map(
    (text) => `export const ${nameOf(text)} = pure((...args: Parameters<typeof ${text}>) => ${text}(...args));\n`,
  );
  const isImported = contains(file, (node) => ts.isImportSpecifier(node) && node.name.text === "pure");
  const insertAt = (start: number, newText: string): Edit => ({
    span: spanOfOffsets(file, start, start, spanOf(first, root).file),
    newText,
  });
  const user = file.statements.find(({ end }) => callees.some(({ pos }) => pos < end)) ?? file;
  return [
    ...(isImported ? [] : [insertAt(file.getStart(), `import { pure } from "${RIVEN}";\n`)]),
    insertAt(user.getStart(file, true), `${declarations.join("")}\n`),
    ...callees.map((callee) => ({ span: spanOf(callee, root), newText: nameOf(callee.getText()) })),
  ];
}
