import { SyntaxKind } from "ts-morph";
import { openInMemory } from "../../../../plugin/frontend/project/openProject.ts";
import { usesOf } from "../../../../plugin/frontend/syntax/usesOf.ts";

/** Lists the lines, in all files, that use the variable `limits` of the first file. */
function linesUsing(files: { readonly [path: string]: string }): readonly string[] {
  const { sources } = openInMemory(files);
  const name = sources[0]?.getVariableDeclarationOrThrow("limits").getNameNode().asKindOrThrow(SyntaxKind.Identifier);
  if (name === undefined) return [];
  return usesOf(name, sources.slice(0, 2)).map(
    (use) => `${use.getSourceFile().getBaseName()}:${String(use.getStartLineNumber())}`,
  );
}

test("ignores other variables of the same name, and finds shorthand properties", () => {
  const text = `const limits = [1];
function inner(limits: number) { return limits; }
export const object = { limits };
export const other = { limits: inner(1) };`;
  expect(linesUsing({ "a.ts": text })).toEqual(["a.ts:3"]);
});

test("finds an export through aliases, re-exports and imported files", () => {
  const lines = linesUsing({
    "a.ts": "export const limits = [1];",
    "b.ts": 'export * from "./a.ts";\nimport "./far.ts";',
    "far.ts":
      'import { limits as bounds } from "./b.ts";\nbounds.push(2);\nimport * as all from "./b.ts";\nall.limits.push(3);',
    "unrelated.ts": 'import { limits } from "./a.ts";\nlimits.pop();',
  });
  expect([...new Set(lines)]).toEqual(["far.ts:1", "far.ts:2", "far.ts:4"]);
});
