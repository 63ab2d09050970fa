/**
 * Opens protocols from strings, for tests of the compiler.
 *
 * All protocols share one ts-morph project, each in its own folder, because parsing and binding TypeScript's library
 * dominates the cost. The oldest protocols are evicted to bound memory. Opening a protocol, or checking its output,
 * discards the project's type checker, so it is much faster to open many protocols first and then compile them.
 */
import { readdirSync, readFileSync } from "node:fs";
import { Project, ts, type SourceFile } from "ts-morph";
import { hostDeclarations } from "./hostDeclarations.ts";
import { isProtocolFile, PLAN_FILE } from "../../plugin/frontend/config/protocolFolder.ts";
import type { EditableProject } from "../../plugin/frontend/project/project.ts";

/** Opening more protocols than this invalidates the nodes of the oldest. */
export const MAX_OPEN = 24;

let shared: Project | undefined;
let opened = 0;
let open: (readonly SourceFile[])[] = [];

/**
 * Opens a protocol from file contents keyed by path (`protocol.ts`, `riven.plan.ts`), without checking it. `riven` and
 * the runtime types that generated code uses are real; Node's globals and modules are stubs.
 *
 * The nodes of a protocol remain valid until {@link MAX_OPEN} more protocols have been opened.
 */
export function openInMemory(files: { readonly [path: string]: string }): EditableProject {
  const project = (shared ??= createProject());
  opened += 1;
  const folder = `/protocol-${String(opened)}`;
  const created = Object.entries(files).map(([path, text]) => ({
    path,
    file: project.createSourceFile(`${folder}/${path}`, text),
  }));
  open = [...open.filter((one) => !one.every((file) => file.wasForgotten())), created.map(({ file }) => file)];
  if (open.length > MAX_OPEN) for (const file of open.shift() ?? []) file.forget();
  return {
    root: folder,
    folder,
    project,
    sources: created.filter(({ path }) => isProtocolFile(path)).map(({ file }) => file),
    plan: created.find(({ path }) => path === PLAN_FILE)?.file,
  };
}

function createProject(): Project {
  const project = new Project({
    useInMemoryFileSystem: true,
    skipFileDependencyResolution: true,
    compilerOptions: {
      target: ts.ScriptTarget.ES2022,
      lib: ["lib.es2023.d.ts", "lib.esnext.decorators.d.ts"],
      module: ts.ModuleKind.NodeNext,
      moduleResolution: ts.ModuleResolutionKind.NodeNext,
      moduleDetection: ts.ModuleDetectionKind.Force,
      types: [],
      paths: { riven: ["/decorators/index.ts"], "riven/runtime": ["/runtime/index.ts"] },
      strict: true,
      noUncheckedIndexedAccess: true,
      exactOptionalPropertyTypes: true,
      allowImportingTsExtensions: true,
      verbatimModuleSyntax: true,
      noEmit: true,
      skipLibCheck: true,
    },
  });
  project.getFileSystem().writeFileSync("/package.json", `{ "type": "module" }`);
  const decorators = readdirSync("decorators").filter((name) => name.endsWith(".ts"));
  for (const path of [...decorators.map((file) => `decorators/${file}`), ...NAMED_BY_GENERATED_CODE]) {
    project.createSourceFile(`/${path}`, readFileSync(path, "utf8"));
  }
  project.createSourceFile("/runtime/index.ts", RUNTIME);
  project.createSourceFile("/host.d.ts", hostDeclarations);
  return project;
}

/** The runtime declarations that generated components need to type-check. */
const NAMED_BY_GENERATED_CODE = [
  "runtime/kernel/system/system.ts",
  "runtime/kernel/routing/routingTable.ts",
  "runtime/kernel/routing/roleHandlers.ts",
];
const RUNTIME = `export type * from "./kernel/system/system.ts";\nexport type * from "./kernel/routing/routingTable.ts";\nexport type * from "../decorators/schema.ts";\n`;
