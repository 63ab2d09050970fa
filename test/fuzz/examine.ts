/** Compiles and verifies one protocol with one plan. */
import { dropSinks } from "../../plugin/analysis/footprints/dropSinks.ts";
import { checkRewrite } from "../../plugin/collectDiagnostics.ts";
import { createDiagnostic } from "../../plugin/diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import { checkEmitted } from "../../plugin/emit/checkEmitted.ts";
import { emissionErrorsIn } from "../../plugin/emit/emissionError.ts";
import { emitComponents } from "../../plugin/emit/emitComponents.ts";
import type { EmittedFile } from "../../plugin/emit/text/emittedFile.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { PLAN_FILE } from "../../plugin/frontend/config/protocolFolder.ts";
import type { OpenProject } from "../../plugin/frontend/project/project.ts";
import { relianceOf } from "../../plugin/rules/reliance.ts";
import { deriveSchema } from "../../plugin/frontend/schema/deriveSchema.ts";
import { digestMessageTypes } from "../../plugin/frontend/schema/digestMessageTypes.ts";
import { readPlans } from "../../plugin/frontend/read/readPlans.ts";
import { readProtocol } from "../../plugin/frontend/read/readProtocol.ts";
import { roleDeclarations } from "../../plugin/frontend/syntax/riven/roleDeclarations.ts";
import { validateLanguage } from "../../plugin/frontend/validate/validateLanguage.ts";
import type { Rewrite } from "../../plugin/model/component.ts";
import type { Protocol } from "../../plugin/model/protocol.ts";
import { UNORDERED } from "../../plugin/model/requestedPlan.ts";
import { OUTPUT_FOLDER } from "../../plugin/generateOutput.ts";
import { refusesReordering } from "../support/compileInAnyOrder.ts";
import { applyPlans } from "../../plugin/planner/applyPlans.ts";
import { inferRewrites, type RoleRewrites } from "../../plugin/planner/inferRewrites.ts";
import { verifySystem, type Coverage, type Verification } from "../../tools/verify/index.ts";
import type { RewrittenSystem, SystemDefinition } from "../../runtime/system/system.ts";
import { compareReplies, type ReplyComparison } from "../verdicts/partitionCounts.ts";
import { ModulesInMemory } from "./inMemory.ts";
import { printPlan, type FuzzedPlan } from "./plans.ts";
import { printProtocol } from "./printProtocol.ts";
import type { ProtocolTree } from "./protocolTree.ts";
import { compileGenerated } from "./compileGenerated.ts";

export type FailureKind =
  /** The static checker accepts a rewrite that the verifier refutes, so one of them is wrong. */
  | "violation"
  /** The original does not refine itself, so the verifier is wrong. */
  | "self-refinement"
  /** The compiler or the verifier throws. */
  | "exception"
  /** An accepted rewrite cannot be emitted, or does not type-check. */
  | "emission"
  /** Two builds produce different output. */
  | "nondeterministic build"
  /** A verdict depends on names, member order or comments. */
  | "unstable verdict";

export interface Failure {
  readonly kind: FailureKind;
  /** The kind of violation, if the failure is one. */
  readonly violation?: string;
  readonly summary: string;
}

export interface Compiled {
  readonly errors: readonly Diagnostic[];
  readonly files: readonly EmittedFile[];
  readonly rules: readonly string[];
}

/** Compiles one protocol with many plans, doing the plan-independent work once. */
export class Workbench {
  readonly #open: OpenProject;
  readonly #columns: readonly string[];
  readonly #protocol: Protocol;
  /** The errors from language validation and type checking. */
  readonly errors: readonly Diagnostic[];

  constructor(tree: ProtocolTree) {
    this.#open = openInMemory({ "protocol.ts": printProtocol(tree)["protocol.ts"], [PLAN_FILE]: "" });
    this.#columns = columnsOf(tree);
    this.#protocol = readProtocol(this.#open);
    this.errors = validateLanguage(this.#open).filter(isError);
  }

  /** Lists the possible rewrites, regardless of any plan. */
  explore(): readonly RoleRewrites[] {
    return inferRewrites(dropSinks(this.#protocol, []));
  }

  /** Produces the same result as {@link compilePlan}, without reading the protocol again. */
  compile(plan: FuzzedPlan, force = false): Compiled {
    const text = printPlan(plan, this.#columns);
    const compiled = this.#compileText(text, force);
    return force || !compiled.errors.some(refusesReordering)
      ? compiled
      : this.#compileText(`${text}\n${UNORDERED}\n`, false);
  }

  #compileText(text: string, force: boolean): Compiled {
    const open = this.#open.withTexts(new Map([[`${this.#open.folder}/${PLAN_FILE}`, text]]));
    const requested = readPlans(open, roleDeclarations(open.sources));
    const protocol = dropSinks(this.#protocol, requested.plans);
    const { rewrite, diagnostics } = applyPlans(protocol, requested.plans, { force });
    const ofSteps = [...this.errors, ...requested.diagnostics, ...diagnostics].filter(isError);
    const errors = ofSteps.length > 0 ? ofSteps : checkRewrite(protocol, requested.plans, rewrite).filter(isError);
    if (errors.length > 0 && !force) return { errors, files: [], rules: [] };
    const emitted = emit(open, protocol, rewrite, !force);
    return { errors: [...errors, ...emitted.errors], files: emitted.files, rules: rulesOf(rewrite) };
  }
}

function emit(
  open: OpenProject,
  protocol: Protocol,
  rewrite: Rewrite,
  isProven: boolean,
): { readonly files: readonly EmittedFile[]; readonly errors: readonly Diagnostic[] } {
  try {
    const schema = deriveSchema(open, protocol, relianceOf(rewrite));
    const files = emitComponents(open, protocol, rewrite, {
      folder: OUTPUT_FOLDER,
      schema,
      messages: digestMessageTypes(schema),
    });
    const errors = checkEmitted(open, files, { protocol, rewrite, folder: OUTPUT_FOLDER, isProven }).map(
      ({ message, emitted }) => createDiagnostic("RVN430", message, emitted),
    );
    return { files: errors.length > 0 ? [] : files, errors };
  } catch (error) {
    const errors = emissionErrorsIn(error).map(({ message, span }) => createDiagnostic("RVN431", message, span));
    return { files: [], errors };
  }
}

/** Runs the whole pipeline, as `riven build` does. */
export function compilePlan(tree: ProtocolTree, plan: FuzzedPlan): Compiled {
  const result = compileGenerated(
    openInMemory({
      "protocol.ts": printProtocol(tree)["protocol.ts"],
      [PLAN_FILE]: printPlan(plan, columnsOf(tree)),
    }),
  );
  return { errors: result.diagnostics.filter(isError), files: result.files, rules: rulesOf(result.rewrite) };
}

function rulesOf({ roles }: Rewrite): readonly string[] {
  const components = roles.flatMap((role) => role.components);
  return [...new Set(components.flatMap(({ proofs }) => proofs.map(({ rule }) => rule)))];
}

function isError({ severity }: Diagnostic): boolean {
  return severity === "error";
}

/** Lists the possible rewrites of a protocol that is given as source text. */
export function exploreText(text: string): {
  readonly errors: readonly Diagnostic[];
  readonly exploration: readonly RoleRewrites[];
} {
  const result = compileGenerated(openInMemory({ "protocol.ts": text }), { explore: true, emit: false });
  return { errors: result.diagnostics.filter(isError), exploration: result.exploration };
}

export interface VerifyRequest {
  readonly tree: ProtocolTree;
  /** @defaultValue The original, which is then verified against itself. */
  readonly compiled?: Compiled;
  readonly seeds: number;
  readonly faults: boolean;
  readonly partitions?: number;
}

export function verifyTree({ tree, compiled, seeds, faults, partitions }: VerifyRequest): Verification {
  return verifySystem({ ...loadTree(tree, compiled), seeds, faults, partitions });
}

interface Loaded {
  readonly system: SystemDefinition;
  readonly rewritten: RewrittenSystem | undefined;
}

function loadTree(tree: ProtocolTree, compiled: Compiled | undefined): Loaded {
  const modules = new ModulesInMemory([
    ...Object.entries(printProtocol(tree)),
    ...(compiled?.files ?? []).map(({ path, text }) => [path, text] as const),
  ]);
  const system = modules.loadDefault("run.ts") as SystemDefinition;
  const rewritten = compiled === undefined ? undefined : (modules.loadDefault("rewritten/index.ts") as RewrittenSystem);
  return { system, rewritten };
}

export interface Effort {
  /** The number of runs without faults. */
  readonly seeds: number;
  readonly faultySeeds: number;
}

export interface Examined {
  readonly compiled: Compiled | undefined;
  /** The coverage of each verification. Empty if nothing ran. */
  readonly coverage: readonly Coverage[];
  readonly failure: Failure | undefined;
  /** The result of comparing the replies with one, two and three partitions. */
  readonly answers?: ReplyComparison["kind"] | undefined;
}

export type Compile = (tree: ProtocolTree, plan: FuzzedPlan) => Compiled;

/** Compiles a plan and verifies the result. A refusal is not a failure. */
export function examinePlan(
  tree: ProtocolTree,
  plan: FuzzedPlan,
  effort: Effort,
  compile: Compile = compilePlan,
): Examined {
  try {
    const compiled = compile(tree, plan);
    const emission = compiled.errors.find(({ code }) => code === "RVN430" || code === "RVN431");
    if (emission !== undefined)
      return { compiled, coverage: [], failure: { kind: "emission", summary: emission.message } };
    if (compiled.errors.length > 0) return { compiled, coverage: [], failure: undefined };
    const coverage: Coverage[] = [];
    for (const run of runsOf(plan, tree, effort)) {
      const verification = verifyTree({ tree, compiled, ...run });
      coverage.push(verification.coverage);
      const failure = violationOf(verification, "violation");
      if (failure !== undefined) return { compiled, coverage, failure };
    }
    const { system, rewritten } = loadTree(tree, compiled);
    const answers = rewritten === undefined ? undefined : compareReplies(system, rewritten);
    return { compiled, coverage, failure: explainAnswers(answers), answers: answers?.kind };
  } catch (error) {
    return { compiled: undefined, coverage: [], failure: exceptionOf(error) };
  }
}

function explainAnswers(answers: ReplyComparison | undefined): Failure | undefined {
  if (answers?.kind !== "different") return undefined;
  const { partitions, expected, actual } = answers;
  const summary = `With ${String(partitions)} partitions, the replies are\n${actual}\ninstead of\n${expected}`;
  return { kind: "violation", violation: "different replies", summary };
}

/** Tests whether a fresh build from source produces the same bytes. */
export function isReproducible(tree: ProtocolTree, plan: FuzzedPlan, { files }: Compiled): boolean {
  return isSame(files, compilePlan(tree, plan).files);
}

/** Lists the verifications of a plan. A partitioned plan also runs with a single partition. */
function runsOf(
  { roles }: FuzzedPlan,
  { simulation }: ProtocolTree,
  { seeds, faultySeeds }: Effort,
): readonly Omit<VerifyRequest, "tree" | "compiled">[] {
  const isPartitioned = roles.some(({ components }) => components.some(({ into }) => into !== undefined));
  if (simulation.faults) return [{ seeds: faultySeeds, faults: true }];
  return [
    { seeds, faults: false },
    ...(isPartitioned ? [{ seeds: Math.ceil(seeds / 4), faults: false, partitions: 1 }] : []),
    ...(faultySeeds > 0 ? [{ seeds: faultySeeds, faults: true }] : []),
  ].filter((run) => run.seeds > 0);
}

/** Verifies the original against itself. */
export function examineOriginal(tree: ProtocolTree, seeds: number): Failure | undefined {
  try {
    return violationOf(verifyTree({ tree, seeds, faults: tree.simulation.faults }), "self-refinement");
  } catch (error) {
    return exceptionOf(error);
  }
}

export function violationOf({ violations }: Verification, kind: FailureKind): Failure | undefined {
  const [first] = violations;
  if (first === undefined) return undefined;
  return { kind, violation: first.kind, summary: `seed ${first.seed}: ${first.summary}` };
}

export function exceptionOf(error: unknown): Failure {
  const message = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return { kind: "exception", summary: message.split("\n").slice(0, 4).join("\n") };
}

function isSame(a: readonly EmittedFile[], b: readonly EmittedFile[]): boolean {
  return a.length === b.length && a.every(({ path, text }, i) => path === b[i]?.path && text === b[i].text);
}

export function columnsOf({ roles }: ProtocolTree): readonly string[] {
  const all = roles.flatMap(({ handlers }) =>
    handlers.flatMap(({ trigger }) => (trigger.kind === "message" ? trigger.columns.map(({ name }) => name) : [])),
  );
  return [...new Set(all)];
}
