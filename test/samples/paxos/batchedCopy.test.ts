/**
 * Batched Multi-Paxos repeats the unbatched roles, because roles name each other by class. This test keeps a fix to one
 * sample from missing the other.
 */
import { readFileSync } from "node:fs";
import { ts } from "ts-morph";

/** Maps the name of each declaration, or of each member of a class, to its text with its comment. */
function declarationsOf(sample: string): ReadonlyMap<string, string> {
  const path = `samples/${sample}/protocol.ts`;
  const { statements } = ts.createSourceFile(path, readFileSync(path, "utf8"), ts.ScriptTarget.Latest, true);
  const entries = statements.flatMap((statement) => {
    if (ts.isImportDeclaration(statement)) return [];
    const name = nameOf(ts.isVariableStatement(statement) ? statement.declarationList.declarations[0] : statement);
    if (!ts.isClassDeclaration(statement)) return [[name, statement.getFullText().trim()] as const];
    return statement.members.map((member) => [`${name}.${nameOf(member)}`, member.getFullText().trim()] as const);
  });
  return new Map(entries);
}

function nameOf(node: ts.Node | undefined): string {
  return ts.getNameOfDeclaration(node as ts.Declaration)?.getText() ?? "constructor";
}

it("differs from Multi-Paxos only in the declarations that form and unpack batches", () => {
  const [plain, batched] = [declarationsOf("paxos"), declarationsOf("paxos-batched")];
  const names = [...new Set([...batched.keys(), ...plain.keys()])];
  expect(names.filter((name) => plain.get(name) !== batched.get(name))).toEqual([
    "Value",
    "BATCH",
    "Proposer.pending",
    "Proposer.request",
    "Proposer.flush",
    "Proposer.beat",
    "Replica.takeReady",
  ]);
});
