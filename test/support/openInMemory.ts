/**
 * Opens protocols from strings, for tests of the compiler.
 *
 * All protocols share the syntax trees of TypeScript's library and of Riven, and most share a type checker with the
 * earlier ones. Those that are opened before any of them is used form one program, which is a little faster still.
 */
import { readdirSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import { Project, ts } from "ts-morph";
import { programLike } from "../../plugin/frontend/config/programLike.ts";
import { openProgram } from "../../plugin/frontend/project/openProgram.ts";
import { hostDeclarations } from "./hostDeclarations.ts";
import { isProtocolFile, PLAN_FILE } from "../../plugin/frontend/config/protocolFolder.ts";
import type { OpenProject } from "../../plugin/frontend/project/project.ts";
import { SharedChecker } from "./sharedChecker.ts";

/** The number of protocols that a test should open at once. */
export const MAX_OPEN = 24;

/** A checker never forgets a file, so a new one starts after this many. */
const MAX_FILES = 600;
/** A longer file may be meant to overflow the stack, which would leave a checker in the middle of its work. */
const MAX_LENGTH = 50_000;

/** TypeScript's library and Riven. */
let base: ts.Program | undefined;
let common: SharedChecker | undefined;
const checkers = new WeakMap<ts.Program, SharedChecker>();
let opened = 0;
let extraOptions: ts.CompilerOptions = {};
let batch: { readonly texts: Map<string, string>; program?: ts.Program } = { texts: new Map() };

/**
 * Opens a protocol from file contents keyed by path (`protocol.ts`, `riven.plan.ts`), without checking it. `riven` and
 * the runtime types that generated code uses are real; Node's globals and modules are stubs.
 */
export function openInMemory(files: { readonly [path: string]: string }): OpenProject {
  opened += 1;
  const folder = `/protocol-${String(opened)}`;
  const absolute = (path: string): string => posix.join(folder, path);
  const place = {
    root: folder,
    folder,
    files: Object.keys(files).filter(isProtocolFile).map(absolute),
    plan: PLAN_FILE in files ? absolute(PLAN_FILE) : undefined,
  };
  if (batch.program !== undefined) batch = { texts: new Map() };
  const own = batch;
  for (const [path, text] of Object.entries(files)) own.texts.set(absolute(path), text);

  let project: OpenProject | undefined;
  const open = (): OpenProject => {
    own.program ??= createProgram(own.texts);
    return (project ??= openProgram(own.program, place, extend));
  };
  return {
    root: folder,
    folder,
    get program() {
      return open().program;
    },
    get checker() {
      return open().checker;
    },
    get sources() {
      return open().sources;
    },
    get plan() {
      return open().plan;
    },
    fileAt: (path) => open().fileAt(path),
    withTexts: (texts) => open().withTexts(texts),
  };
}

/** Replaces the further compiler options of all later protocols. Test files share them, so each must reset them. */
export function setCompilerOptions(options: ts.CompilerOptions): void {
  extraOptions = options;
  common = undefined;
}

/** Derives a program with replaced or added files. */
export function extend(before: ts.Program, texts: ReadonlyMap<string, string>): ts.Program {
  return withChecker(withTexts(before, texts), checkers.get(before));
}

function createProgram(texts: ReadonlyMap<string, string>): ts.Program {
  base ??= createProject().getProgram().compilerObject;
  if (common === undefined || common.size > MAX_FILES) common = new SharedChecker(withTexts(base, new Map()));
  const program = withTexts(base, texts);
  const added = program.getSourceFiles().filter(({ fileName }) => texts.has(fileName));
  const needsOwnChecker = added.some((file) => file.text.length > MAX_LENGTH || hasUnionOfLiterals(file));
  return withChecker(program, needsOwnChecker ? undefined : common);
}

function withTexts(program: ts.Program, texts: ReadonlyMap<string, string>): ts.Program {
  const roots = new Set([...program.getRootFileNames(), ...texts.keys()]);
  return programLike(program, [...roots], { ...program.getCompilerOptions(), ...extraOptions }, texts);
}

/** Gives a program an existing checker if that can check it, and otherwise a new one. */
function withChecker(program: ts.Program, existing: SharedChecker | undefined): ts.Program {
  const checker = existing?.canCheck(program) === true ? existing : new SharedChecker(program);
  const attached = checker.attach(program);
  checkers.set(attached, checker);
  return attached;
}

/**
 * A checker orders the members of a union by when it first met them. In a shared checker, earlier tests would thus
 * decide the order of `"get" | "put"` in a schema.
 */
function hasUnionOfLiterals(node: ts.Node): boolean {
  const isLiteral = (type: ts.TypeNode): boolean =>
    ts.isLiteralTypeNode(type) && type.literal.kind !== ts.SyntaxKind.NullKeyword;
  if (ts.isUnionTypeNode(node) && node.types.filter(isLiteral).length > 1) return true;
  return ts.forEachChild(node, hasUnionOfLiterals) === true;
}

function createProject(): Project {
  const project = new Project({
    useInMemoryFileSystem: true,
    skipFileDependencyResolution: true,
    compilerOptions: {
      target: ts.ScriptTarget.ES2022,
      lib: ["lib.es2023.d.ts", "lib.esnext.decorators.d.ts", "lib.esnext.temporal.d.ts"],
      module: ts.ModuleKind.Preserve,
      moduleResolution: ts.ModuleResolutionKind.Bundler,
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
  "runtime/system/system.ts",
  "runtime/wire/routing/routingTable.ts",
  "runtime/wire/routing/roleHandlers.ts",
  "runtime/embedded/attachBuild.ts",
];
const RUNTIME = `export type * from "./system/system.ts";\nexport type * from "./wire/routing/routingTable.ts";\nexport type * from "./embedded/attachBuild.ts";\nexport type * from "../decorators/schema.ts";\n`;
