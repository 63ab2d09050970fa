/** Edits one handler of a protocol at random, as an author might between two analyses. */
import { ts } from "ts-morph";
import { nodesIn } from "../../../../plugin/frontend/syntax/walk.ts";
import type { Random } from "../../../fuzz/generate/random.ts";

/** Returns versions of a file that differ from it in the body of one handler. They need not type-check. */
export function randomEdits(text: string, random: Random, count: number): readonly string[] {
  const file = ts.createSourceFile("protocol.ts", text, ts.ScriptTarget.Latest, true);
  const handlers = nodesIn(file)
    .filter(ts.isMethodDeclaration)
    .filter((method) => ts.getDecorators(method) !== undefined && method.type !== undefined);
  const bodies = handlers.flatMap(({ body }) => (body !== undefined && body.statements.length > 0 ? [body] : []));
  if (bodies.length === 0) return [];
  const body = random.pick(bodies);
  const statementsIn = (root: ts.Node): readonly ts.Statement[] =>
    nodesIn(root).flatMap((node) => (ts.isBlock(node) ? [...node.statements] : []));
  const [own, ofClass] = [statementsIn(body), statementsIn(body.parent.parent)];
  return Array.from({ length: count }, (_, i) => {
    const statement = random.pick(own);
    const [old, other, n] = [statement.getText(), random.pick(ofClass).getText(), String(i)];
    const replacement = random.pick([
      "",
      `${old}\n{ ${old} }`,
      `{ ${other} }\n${old}`,
      `// ${n}\n${old}`,
      `const added = [${n}, { n: ${n} }];\nvoid added.length;\n${old}`,
      `let sum = ${n};\nwhile (sum < 99) sum += 2;\n${old}`,
      `if (String(${n}).length > 1) throw new Error();\n${old}`,
      ts.isVariableStatement(statement) ? `${old}\n` : `if (${n} > 1 / 3) { ${old} }`,
      old.replace(/\b\d+\b/, `${n}7`),
      old.replace(/\b\d+\b/, `"${n}"`),
      old.replace(/[<>]=?(?= )|===/, "!=="),
    ]);
    return text.slice(0, statement.getStart()) + replacement + text.slice(statement.end);
  });
}
