import { SyntaxKind } from "ts-morph";
import { openInMemory } from "../../../../plugin/frontend/project/openProject.ts";
import { usesOf } from "../../../../plugin/frontend/syntax/usesOf.ts";

/** The lines on which the variable `limits` of the first file is used, over all files. */
function linesUsing(files: { readonly [path: string]: string }): readonly string[] {
  const { sources } = openInMemory(files);
  const name = sources[0]?.getVariableDeclarationOrThrow("limits").getNameNode().asKindOrThrow(SyntaxKind.Identifier);
  if (name === undefined) return [];
  return usesOf(name, sources.slice(0, 2)).map(
    (use) => `${use.getSourceFile().getBaseName()}:${String(use.getStartLineNumber())}`,
  );
}

test("other variables of that name are not it, and a short property is", () => {
  const text = `const limits = [1];
function inner(limits: number) { return limits; }
export const object = { limits };
export const other = { limits: inner(1) };`;
  expect(linesUsing({ "a.ts": text })).toEqual(["a.ts:3"]);
});

test("what is exported is found under other names, behind re-exports, and in files that are only imported", () => {
  const lines = linesUsing({
    "a.ts": "export const limits = [1];",
    "b.ts": 'export * from "./a.ts";\nimport "./far.ts";',
    "far.ts":
      'import { limits as bounds } from "./b.ts";\nbounds.push(2);\nimport * as all from "./b.ts";\nall.limits.push(3);',
    "unrelated.ts": 'import { limits } from "./a.ts";\nlimits.pop();',
  });
  expect([...new Set(lines)]).toEqual(["far.ts:1", "far.ts:2", "far.ts:4"]);
});
