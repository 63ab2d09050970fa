/** Generates one large protocol from several independent ones, with all their roles and plans. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join, posix } from "node:path";
import { Node, Project, type SourceFile } from "ts-morph";

/** All of these tolerate an unordered network, which the plan declares once for the whole protocol. */
const SOURCES = [
  "samples/crdt-cart",
  "samples/kvs",
  "samples/lock-server",
  "samples/paxos",
  "samples/pbft",
  "samples/raft",
  "samples/saga",
  "samples/twopc",
  "samples/voting",
  "test/fixtures/protocols/composition/accepted/order-pipeline",
  "test/fixtures/protocols/composition/accepted/twopc-locks",
];

const PLAN = "riven.plan.ts";

/** @param omitted The names of the files that are not copied. */
export function writeManyRoles(target: string, omitted: readonly string[]): void {
  const parser = new Project({ useInMemoryFileSystem: true });
  const imports = ['import { plan } from "riven";'];
  const plans: string[] = [];
  for (const source of SOURCES) {
    const name = basename(source);
    const rename = roleRenamer(source);
    const read = (file: string): string => rename(readFileSync(join(source, file), "utf8"));
    mkdirSync(join(target, name), { recursive: true });
    for (const file of readdirSync(source)) {
      const isCopied = file.endsWith(".ts") && file !== PLAN && !omitted.includes(file);
      if (isCopied) writeFileSync(join(target, name, file), read(file));
    }
    const plan = parser.createSourceFile(`${name}.ts`, read(PLAN));
    imports.push(...localImports(plan, name));
    plans.push(...planCalls(plan));
  }
  const lines = [...imports, `export default [${plans.join(",\n")}];`, 'export const network = "unordered";'];
  writeFileSync(join(target, PLAN), lines.join("\n"));
}

/** Returns a function that gives the roles of a protocol unique names: `Leader` of `kvs` becomes `KvsLeader`. */
function roleRenamer(source: string): (text: string) => string {
  const prefix = basename(source).replace(/(?:^|-)(\w)/g, (_, letter: string) => letter.toUpperCase());
  const protocol = readFileSync(join(source, "protocol.ts"), "utf8");
  const roles = [...protocol.matchAll(/^@Role\(.*\nexport (?:abstract )?class (\w+)/gm)].map(([, role]) => role);
  const anyRole = new RegExp(`\\b(?:${roles.join("|")})\\b`, "g");
  return (text) => text.replace(anyRole, (role) => prefix + role);
}

/** Returns a plan's imports of its protocol's files, as seen from the parent of `folder`. */
function localImports(plan: SourceFile, folder: string): readonly string[] {
  const declarations = plan.getImportDeclarations().filter((declaration) => declaration.isModuleSpecifierRelative());
  return declarations.map((declaration) => {
    const path = posix.join(folder, declaration.getModuleSpecifierValue());
    return declaration.setModuleSpecifier(`./${path}`).getText();
  });
}

function planCalls(plan: SourceFile): readonly string[] {
  const exported = plan.getExportAssignmentOrThrow(() => true).getExpression();
  const calls = Node.isArrayLiteralExpression(exported) ? exported.getElements() : [exported];
  return calls.map((call) => call.getText());
}
