/**
 * Refuses the statements by which an application configures a package that its worker threads use (RVN460 and RVN463). Each thread
 * has its own copy of the package, so after
 *
 *     Decimal.set({ precision: 1 }); // in main.ts
 *
 * the plain class would round, and the service would not. The same statement is accepted at the top of a module that the
 * threads load, and so is ordinary use, such as `new Decimal(price).times(2)`.
 */
import { posix } from "node:path";
import { ts } from "ts-morph";
import { installedFolder } from "../../loader/installedFolder.ts";
import { dependenciesOf, readPackage } from "../../loader/packageOf.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { evaluationOrder } from "../desugar/modules.ts";
import { specifierAround } from "../inPlace/foreignNames.ts";
import type { OpenProject } from "../project/project.ts";
import { findImport } from "../project/scanModule.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import { roleDeclarations } from "../syntax/riven/roleDeclarations.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { importersOf, openModules, textOf } from "./applicationModules.ts";
import { findSettings, type Setting } from "./findSettings.ts";
import { installedWith } from "./installedWith.ts";
import { ofImport } from "./origins.ts";

const OWN_COPY = "each thread has its own copy of the package, and would compute without";

const ESCAPE_HELP =
  "import the package where it is used. If nothing configures it through this value, return it from a `pure` function.";

export function checkPackageSettings(open: OpenProject): readonly Diagnostic[] {
  const imported = packagesImported(open);
  if (imported.length === 0) return [];
  const roles = roleDeclarations(open.sources);
  const threads = modulesOfThreads(open).map(({ fileName }) => fileName);
  const application = importersOf(
    open,
    roles.map(({ node }) => node.getSourceFile().getFilePath()),
  );
  if (!roles.some(({ isService }) => isService) && !application.some((path) => mayStartThreads(open, path))) return [];
  const installed = new Set(imported.flatMap(([name, importer]) => installedWith(name, importer)));
  const readsTypes = (name: string, importer: string): boolean => {
    // A plugin such as `moment-timezone` exports the package on which it is built.
    const bases = dependenciesOf(readPackage(installedFolder(name, importer)));
    return installed.has(name) || (bases.length > 0 && bases.every((base) => installed.has(base)));
  };
  const settings = findSettings(openModules(open, application, readsTypes), new Set(threads));
  return settings.map((setting) => diagnose(setting, open.root));
}

function diagnose({ node, package: name, kind, holder }: Setting, root: string): Diagnostic {
  const span = spanOf(node, root);
  if (holder !== undefined) {
    const declared = ts.getNameOfDeclaration(holder as ts.Declaration) ?? holder;
    return createDiagnostic(
      "RVN463",
      `the application may change an object of \`${name}\` that its threads use`,
      span,
      {
        related: [{ message: "each thread creates its own", span: spanOf(declared, root) }],
        scenario: ["the threads would compute without a setting that is made here."],
      },
    );
  }
  if (kind === "escape")
    return createDiagnostic("RVN460", `the application passes \`${name}\` on, which its threads use`, span, {
      label: "the check cannot follow this value",
      scenario: [`${OWN_COPY} a setting that is made through this value.`],
      help: ESCAPE_HELP,
    });
  return createDiagnostic("RVN460", `only the application configures \`${name}\`, which its threads use`, span, {
    scenario: [`${OWN_COPY} this setting.`],
  });
}

/** Lists the packages that the roles' modules import, each with the importer's folder. Without any, the application is not read. */
export function packagesImported(open: OpenProject): readonly (readonly [name: string, importer: string])[] {
  return modulesOfThreads(open).flatMap(({ statements, fileName }) =>
    statements.flatMap((statement) => {
      const name = ofImport(open.program, specifierAround(statement))?.package;
      return name === undefined || name === RIVEN ? [] : [[name, posix.dirname(fileName)] as const];
    }),
  );
}

function modulesOfThreads({ program, sources }: OpenProject): readonly ts.SourceFile[] {
  return evaluationOrder(
    program,
    roleDeclarations(sources).map(({ node }) => node.getSourceFile().compilerNode),
  ).files;
}

function mayStartThreads(open: OpenProject, path: string): boolean {
  const text = textOf(open, path);
  return /\bthreads\b/.test(text) && findImport(text, path, "start", "riven/runtime") !== undefined;
}
