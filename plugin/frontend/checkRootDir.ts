import { posix } from "node:path";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { declaredRootDir } from "./config/compilerOptions.ts";
import type { OpenProject } from "./project/project.ts";
import { roleDeclarations } from "./syntax/riven/roleDeclarations.ts";
import { relativePath } from "./syntax/source/relativePath.ts";
import { spanOf } from "./syntax/source/spanOf.ts";

/** Refuses to generate files that the project's TypeScript would not compile. */
export function checkRootDir({ program, root, folder, sources, plan }: OpenProject): readonly Diagnostic[] {
  const rootDir = declaredRootDir(program.getCompilerOptions());
  if (rootDir === undefined || posix.relative(rootDir, folder).split("/")[0] !== "..") return [];
  const role = roleDeclarations(sources).find(({ isService, external }) => isService || (plan && !external));
  if (role === undefined) return [];
  const name = `\`${relativePath(root, rootDir) || "."}\``;
  const span = spanOf(role.node.getNameNode() ?? role.node, root);
  return [
    createDiagnostic("RVN400", "this folder is outside the `rootDir` of its TypeScript project", span, {
      label: `this class is not below ${name}`,
      scenario: ["Riven writes its files into this folder, where TypeScript would refuse to compile them."],
      help: `move the folder into ${name}, change \`rootDir\`, or give the folder a \`tsconfig.json\` of its own.`,
    }),
  ];
}
