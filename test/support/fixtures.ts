/** Reads the protocol fixtures, and runs the compiler and the verifier on them. The corpus's README describes a header. */
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { bindModule } from "../../plugin/loader/bindModule.ts";
import type { ProtocolSchema } from "../../decorators/schema.ts";
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import type { EmittedFile } from "../../plugin/emit/text/emittedFile.ts";
import { openInMemory } from "./openInMemory.ts";
import type { Protocol } from "../../plugin/model/protocol.ts";
import type { CompileResult } from "../../plugin/compileResult.ts";
import { compileInAnyOrder } from "./compileInAnyOrder.ts";
import { verifySystem, type Verification } from "../../tools/verify/index.ts";
import type { RewrittenSystem, SystemDefinition } from "../../runtime/system/system.ts";
import type { ExpectedDiagnostic } from "./expectedDiagnostics.ts";
import { fixtureFolder, fixtureNames } from "./fixtureFolders.ts";
import { writeFiles } from "./writeFiles.ts";

export { describeDiagnostic, findMismatches } from "./expectedDiagnostics.ts";

/** Common reasons why a plausible rewrite is wrong. */
export const REFUSAL_CLASSES = [
  "state without a key",
  "key of another message",
  "two keys in one handler",
  "join by inequality",
  "first writer wins, split by value",
  "whole-collection read",
  "stale read after a causally earlier reply",
  "timer races a guard",
  "reply separated from its durable write",
  "channel order",
  "composite key that is not injective",
  "opaque code",
  "duplicates",
  "edge-triggered check",
  "identity",
  "context not forwarded",
  "missing column",
  "check separated from act",
  "one cell, two writers",
  "negation of another component's state",
  "garbage collection",
] as const;

type RefusalClass = (typeof REFUSAL_CLASSES)[number];

export type Expectation =
  | {
      readonly kind: "accepted";
      /** Names an assumption of the analysis that the protocol violates, so that the verifier refutes the rewrite. */
      readonly refuted?: string | undefined;
    }
  | {
      readonly kind: "refused";
      readonly diagnostics: readonly ExpectedDiagnostic[];
      /** Undefined when no single class applies. */
      readonly reason: RefusalClass | undefined;
      /** Explains why the forced rewrite has no counterexample. Undefined when the verifier must find one. */
      readonly notShown: string | undefined;
    };

export interface Fixture {
  readonly name: string;
  readonly expectation: Expectation;
  /** The text of each file, by its path in the fixture's folder. */
  readonly files: { readonly [path: string]: string };
  /** The verdict depends on the libraries or the default options of a real project. */
  readonly needsDisk?: boolean;
}

/** Returns all fixtures in alphabetical order. */
export function readFixtures(): readonly Fixture[] {
  return fixtureNames().map(readFixture);
}

/** @throws Error if the fixture does not exist or its header is malformed. */
export function readFixture(name: string): Fixture {
  const folder = fixtureFolder(name);
  const files = Object.fromEntries(readdirSync(folder).map((file) => [file, readFileSync(join(folder, file), "utf8")]));
  const header = (key: string): readonly string[] =>
    [...(files["protocol.ts"] ?? "").matchAll(new RegExp(`^// ${key}: (.*)$`, "gm"))].map(([, text = ""]) => text);
  return { name, files, expectation: readExpectation(name, header), needsDisk: header("on disk").length > 0 };
}

/** Tests whether a fixture defines its own system and clients. */
export function hasSystem({ files }: Pick<Fixture, "files">): boolean {
  return "run.ts" in files;
}

function readExpectation(name: string, header: (key: string) => readonly string[]): Expectation {
  const expected = header("expect");
  if (expected.length === 1 && expected[0] === "accepted") return { kind: "accepted", refuted: header("refuted")[0] };
  const diagnostics = expected.flatMap((text) => {
    const [, code, at] = /^refused (RVN\d+) at "(.*)"$/.exec(text) ?? [];
    return code === undefined || at === undefined ? [] : [{ code, at }];
  });
  if (diagnostics.length === 0 || diagnostics.length !== expected.length) {
    throw new Error(`${name}/protocol.ts needs \`// expect: accepted\` or \`// expect: refused RVN301 at "code"\`.`);
  }
  const [className] = header("class");
  const reason = REFUSAL_CLASSES.find((one) => one === className);
  if (className !== undefined && reason === undefined) {
    throw new Error(`${name}/protocol.ts names a class that is not in REFUSAL_CLASSES: ${className}`);
  }
  return { kind: "refused", diagnostics, reason, notShown: header("not shown")[0] };
}

export interface CheckedFixture {
  readonly protocol: Protocol;
  readonly errors: readonly Diagnostic[];
  readonly files: readonly EmittedFile[];
  readonly schema: ProtocolSchema | undefined;
}

/** With `true`, the compiler emits a refused rewrite without the run-time ownership check; with `"checked"`, with it. */
type Force = boolean | "checked";

export function checkFixture(fixture: Pick<Fixture, "files">, force: Force = false): CheckedFixture {
  return openFixture(fixture)(force);
}

/** Returns a function that compiles the fixture. A second call reuses the first call's TypeScript program. */
export function openFixture(fixture: Pick<Fixture, "files">): (force: Force) => CheckedFixture {
  const project = openInMemory(sourcesOf(fixture));
  return (force) => toChecked(compileInAnyOrder(project, { forceUnsafe: force }));
}

/** Returns the files that the compiler reads. */
export function sourcesOf({ files }: Pick<Fixture, "files">): Fixture["files"] {
  return Object.fromEntries(Object.entries(files).filter(([path]) => path !== "run.ts"));
}

export function toChecked({ protocol, schema, diagnostics, files }: CompileResult): CheckedFixture {
  return { protocol, schema, errors: diagnostics.filter(({ severity }) => severity === "error"), files };
}

/** Checks in `seeds` simulated runs that the emitted system refines the original. */
export async function verifyFixture(fixture: Fixture, checked: CheckedFixture, seeds: number): Promise<Verification> {
  return verifySystem({ ...(await loadBoth(fixture, checked)), seeds });
}

/** Imports the original system and the rewritten one. */
export async function loadBoth(
  fixture: Pick<Fixture, "name" | "files">,
  checked: Pick<CheckedFixture, "files">,
): Promise<{ readonly system: SystemDefinition; readonly rewritten: RewrittenSystem }> {
  const folder = writeToScratchFolder(fixture, checked);
  const system = await importDefault<SystemDefinition>(join(folder, "run.ts"));
  const rewritten = await importDefault<RewrittenSystem>(join(folder, "rewritten/index.ts"));
  return { system, rewritten };
}

async function importDefault<T>(path: string): Promise<T> {
  return ((await import(path)) as { readonly default: T }).default;
}

/** Lies inside the repository so that `riven` resolves there. */
const SCRATCH_FOLDER = join(process.cwd(), "test/.tmp", `fixtures-${String(process.pid)}`);

let written = 0;

/** Writes a fixture and its emitted files into a new folder, so that importing them gives new modules. Returns it. */
export function writeToScratchFolder(
  { name, files }: Pick<Fixture, "name" | "files">,
  { files: emitted }: Pick<CheckedFixture, "files">,
): string {
  written += 1;
  const folder = join(SCRATCH_FOLDER, String(written), name);
  const all = [...Object.entries(files), ...emitted.map(({ path, text }) => [path, text] as const)];
  const modules = all.filter(([path]) => path !== "riven.plan.ts" && !path.endsWith(".map"));
  // The callers run under several loaders, so the modules are bound here. The runtime reads the schema as text.
  const bind = (path: string, text: string): string =>
    path === "rewritten/schema.ts" ? text : (bindModule(text, join(folder, path), { buildSync })?.code ?? text);
  writeFiles(folder, Object.fromEntries(modules.map(([path, text]) => [path, bind(path, text)])));
  return folder;
}

export function removeScratchFolder(): void {
  rmSync(SCRATCH_FOLDER, { recursive: true, force: true });
}

/** Formats a result for a failure message. The text begins with the verdict. */
export function printVerification({ verdict, violations, coverage }: Verification): string {
  const details = violations.flatMap(({ kind, seed, summary, trace }) => [
    `${kind}, seed ${String(seed)}: ${summary}`,
    ...trace,
  ]);
  return [verdict, ...details, JSON.stringify(coverage)].join("\n");
}
