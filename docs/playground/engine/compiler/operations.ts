/** Answers the page with the engine of the editors. Nothing here executes the visitor's code. */
import { helpOf, isError, labelOf, type Diagnostic, type Fix } from "../../../../plugin/diagnostics/diagnostic.ts";
import { describeAt } from "../../../../plugin/editor/engine/describeAt.ts";
import { describeStep, proveStep } from "../../../../plugin/editor/engine/planSteps.ts";
import { StepSearch } from "../../../../plugin/editor/engine/stepSearch.ts";
import { offerFixes } from "../../../../plugin/fixes/offerFixes.ts";
import type { CompileResult } from "../../../../plugin/compileResult.ts";
import { compileForThreads } from "../../../../plugin/compileForThreads.ts";
import { describeServices, describeThreadsOnly } from "../../../../plugin/describe/describeServices.ts";
import { exploreRewrites } from "../../../../plugin/exploreRewrites.ts";
import type { Role } from "../../../../plugin/model/protocol.ts";
import type { Step } from "../../../../plugin/planner/steps.ts";
import { computeLayout } from "../../../../tools/viz/layout/computeLayout.ts";
import { describePicture } from "../../../../tools/viz/picture/describePicture.ts";
import type { Generated, LegalRewrite, Verdict } from "../api.ts";
import { loadError } from "../download.ts";
import type { Operations } from "../messages.ts";
import { FOLDER, type Project } from "./project.ts";
import { conclude, prepare } from "./verification.ts";

export interface Progress {
  readonly report: (stage: string) => void;
  /** Also lets the worker receive a cancellation, and then rejects. */
  readonly pause: (stage: string) => Promise<void>;
  readonly found: (rewrite: LegalRewrite) => void;
}

export function operationsOn(project: Project, progress: Progress): Operations {
  const { engine } = project;
  /** A summary proves the present plan, but supports fewer further steps. */
  const analysePrecisely = (): CompileResult | undefined => {
    const result = engine.analyse(FOLDER, { precise: true });
    return hasProtocol(result) ? result : undefined;
  };
  const isInPlace = project.subject.kind === "inPlace";
  const complete = (diagnostics: readonly Diagnostic[]): readonly Diagnostic[] =>
    [
      ...diagnostics,
      ...project.clusterRefusals,
      ...project.syntaxErrors.filter((error) => !diagnostics.some(isAt(error))),
    ].map(withDefaults);
  return {
    identify: () => project.subject,
    analyse: () => complete((isInPlace ? project.inPlace : engine.analyse(FOLDER)).diagnostics),
    generate() {
      progress.report("Generating the components");
      const generated = isInPlace ? project.inPlace : generatedOf(engine.build(FOLDER));
      return { ...generated, diagnostics: complete(generated.diagnostics) };
    },
    async draw() {
      analysePrecisely();
      // Only a build derives the components of a plain service.
      const result = engine.build(FOLDER);
      if (!hasProtocol(result)) return undefined;
      await progress.pause("Exploring the rewrites");
      const names = { name: "playground", folder: ".", file: (file: string) => file };
      const exploration = exploreRewrites(engine.open(FOLDER), result.protocol);
      const picture = describePicture({ ...result, exploration }, names);
      await progress.pause("Drawing");
      await import("@hpcc-js/wasm-graphviz").catch(() => Promise.reject(loadError("Graphviz")));
      return { picture, layouts: await computeLayout(picture) };
    },
    fixes(diagnostic) {
      const result = engine.check(FOLDER);
      if (!hasProtocol(result)) return diagnostic.fixes;
      const isWanted = (one: Diagnostic): boolean => isAt(diagnostic)(one) && one.message === diagnostic.message;
      const compile: Parameters<typeof offerFixes>[3] = (edited) => {
        progress.report("Testing a fix");
        return compileForThreads(edited).diagnostics;
      };
      return offerFixes(engine.open(FOLDER), result.diagnostics, result, compile, isWanted).find(isWanted)?.fixes ?? [];
    },
    async rewrites() {
      const result = analysePrecisely();
      return result === undefined ? [] : findRewrites(project, result, progress);
    },
    hover(file, offset) {
      const result = engine.analyse(FOLDER, { precise: true });
      return result.isUnreadable ? undefined : describeAt(result, file, offset);
    },
    async prepare(force) {
      progress.report("Building the rewrite");
      const prepared = await prepare(project, force);
      return "kind" in prepared ? explained(prepared) : prepared;
    },
    conclude: (json) => explained(conclude(json, engine.build(FOLDER), project.files)),
  };
}

/** Finds the steps that an editor offers as code lenses, and proves each as an editor does when it is taken. */
async function findRewrites({ engine }: Project, result: CompileResult, progress: Progress): Promise<LegalRewrite[]> {
  const prove = (role: Role, step: Step): Fix | undefined => proveStep(engine.open(FOLDER), result, role, step, {});
  const search = new StepSearch((_, role, step) => prove(role, step) !== undefined);
  const rewrites: LegalRewrite[] = [];
  for (const role of result.protocol.roles.filter(({ external }) => !external)) {
    while (search.stepsOf(result, role) === undefined && search.advance(result, role.file))
      await progress.pause(`Searching the rewrites of ${role.name}`);
    for (const { step, rules } of search.stepsOf(result, role) ?? []) {
      await progress.pause(`Proving the rewrites of ${role.name}`);
      const fix = prove(role, step);
      if (fix === undefined) continue;
      const rewrite = { ...fix, title: describeStep(role, step), role: role.name, rules };
      rewrites.push(rewrite);
      progress.found(rewrite);
    }
  }
  return rewrites;
}

function generatedOf(built: CompileResult): Generated {
  const { diagnostics, files, services = [] } = built;
  const isDescribed = services.length > 0 && !diagnostics.some(isError);
  return {
    diagnostics,
    files: files.filter(({ path }) => path.endsWith(".ts")),
    ...(isDescribed && { summary: [...describeServices(built), ...describeThreadsOnly(services)] }),
  };
}

function isAt({ code, span }: Diagnostic): (other: Diagnostic) => boolean {
  return (other) => other.code === code && other.span.file === span.file && other.span.start === span.start;
}

function hasProtocol({ isUnreadable, protocol }: CompileResult): boolean {
  return !isUnreadable && protocol.roles.length > 0;
}

/** Spares the page the catalog. */
function withDefaults(diagnostic: Diagnostic): Diagnostic {
  return { ...diagnostic, label: labelOf(diagnostic), help: helpOf(diagnostic) };
}

function explained(verdict: Verdict): Verdict {
  return { ...verdict, diagnostics: verdict.diagnostics.map(withDefaults) };
}
