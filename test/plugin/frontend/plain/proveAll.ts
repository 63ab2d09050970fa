/** Proves many services as one project, because opening a project takes longer than all of their proofs. */
import { rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import type { KeyTerm } from "../../../../decorators/keyTerm.ts";
import type { PlainRoute } from "../../../../decorators/plainService.ts";
import { provePlain, type PlainVerdict } from "../../../../plugin/frontend/plain/provePlain.ts";
import { openProject } from "../../../../plugin/frontend/project/openProject.ts";
import { roleDeclarations } from "../../../../plugin/frontend/syntax/riven/roleDeclarations.ts";
import { writeTemporaryProject } from "../../../support/temporaryProject.ts";

/** Returns the verdict of each module with a service, by its name. */
export function proveAll(files: { readonly [path: string]: string }): ReadonlyMap<string, PlainVerdict> {
  const root = writeTemporaryProject(files, { types: ["node"], lib: ["esnext"], noUncheckedIndexedAccess: false });
  try {
    symlinkSync(join(process.cwd(), "node_modules"), join(root, "node_modules"), "junction");
    const opened = openProject(root);
    if (opened.diagnostics !== undefined) throw new Error(opened.diagnostics[0]?.message);
    const { project } = opened;
    const services = roleDeclarations(project.sources);
    return new Map(services.map((role) => [role.node.getSourceFile().getBaseName(), provePlain(project, role)]));
  } finally {
    rmSync(root, { recursive: true });
  }
}

function printKey(term: string | KeyTerm): string {
  if (typeof term === "string") return `'${term}'`;
  if ("code" in term) return term.source;
  return "path" in term ? term.path.join(".") : term.join.map(printKey).join("+");
}

function printRoute(route: PlainRoute): string {
  if (route.kind === "key") return printKey(route.key) + (route.segment ? ` split by ${route.segment.separator}` : "");
  if (route.kind === "each")
    return `(${["each", route.split && printKey(route.split.key), route.result, route.isOrdered && "ordered"].filter(Boolean).join(" ")})`;
  if (route.kind !== "gather") return `(${route.kind})`;
  const named = Object.values(route.only ?? {}).flatMap((keys) => keys.map((key) => `[${printKey(key)}]`));
  return `(gather ${[...Object.entries(route.fields).flat(), ...named].join(" ")})`;
}

/** Prints the route of each method, or the codes of a refusal. */
export function summarise(verdict: PlainVerdict | undefined): string {
  if (verdict === undefined) return "no service";
  const errors = verdict.errors.map(({ code }) => `error ${code}`);
  if (verdict.kind === "hosted") return ["hosted", ...errors].join(", ");
  if (verdict.kind === "refused") return [...verdict.diagnostics.map(({ code }) => code), ...errors].join(", ");
  return [...Object.values(verdict.service.methods).map(({ route }) => printRoute(route)), ...errors].join(", ");
}
