/** Checks and links the applications to which some modules with `Ahead` belong. */
import { dirname, join, resolve, sep } from "node:path";
import type { BuildFailure } from "esbuild";
import { recordInputs } from "../../decorators/manifest.ts";
import { createDiagnostic, renderDiagnostics, sourceFiles, type Diagnostic } from "../../plugin/diagnostics/index.ts";
import {
  compileInPlace,
  compileServicePredictors,
  COMPONENT_FUNCTION,
  configurationOf,
  folderWith,
  locateApplication,
  openApplication,
  openProject,
  relativePath,
  startOfFile,
  type InPlaceModule,
  type InPlaceResult,
  type OpenProject,
} from "../../plugin/internal.ts";
import { withBaseConfigs } from "../../plugin/link/configurations.ts";
import { withInlineMap } from "../../plugin/loader/bindModule.ts";
import { overlay } from "../../plugin/loader/overlay.ts";
import {
  type BuiltApplication,
  type InPlaceOptions,
  type RewrittenModule,
} from "../../plugin/loader/rewriteInPlace.ts";
import { toJavaScript } from "../../plugin/transformer/transpile.ts";
import { linkComponent } from "./linkComponent.ts";

export interface CheckedApplication extends InPlaceResult {
  /** The path of its `tsconfig.json`, or else that of its `package.json`. */
  readonly configuration: string;
  /** The time at which the compiler began to read. */
  readonly begun: number;
}

/** @param modules Absolute paths. Each TypeScript project among them is checked by itself. */
export function checkInPlace(modules: readonly string[]): readonly CheckedApplication[] {
  return [...Map.groupBy(modules, (file) => configurationOf(file))].map(([configuration, files]) => {
    const begun = Date.now();
    const located = locateApplication(files);
    if (!("diagnostics" in located))
      return { ...compileInPlace(withOverlay(openApplication(located))), configuration, begun };
    const root = dirname(configuration);
    return { ...located, root, handlers: [], inputs: files, files, emit: () => [], configuration, begun };
  });
}

function withOverlay(open: OpenProject): OpenProject {
  const texts = Object.entries(overlay).map(([file, text]) => [file.replaceAll(sep, "/"), text] as const);
  return texts.length === 0 ? open : open.withTexts(new Map(texts));
}

/** Reads the program that `riven check` reads, so that it finds no other errors. */
export function checkServicesInPlace([module = ""]: readonly string[]): readonly CheckedApplication[] {
  const begun = Date.now();
  const opened = openProject(dirname(module));
  if (opened.diagnostics !== undefined) return [];
  return [{ ...compileServicePredictors(opened.project), configuration: configurationOf(module), begun }];
}

export async function linkInPlace(
  checked: CheckedApplication,
  { external }: InPlaceOptions,
): Promise<BuiltApplication> {
  const { root, configuration, begun } = checked;
  const inputs = [
    ...checked.inputs,
    ...withBaseConfigs(configuration),
    join(folderWith("package.json", root) ?? root, "package.json"),
  ];
  const diagnostics = [...checked.diagnostics];
  const modules = new Map<string, RewrittenModule | null>(checked.files.map((file) => [resolve(file), null]));
  for (const module of checked.emit()) {
    try {
      const linked = module.component && (await linkComponent(module.file, module.component, external));
      inputs.push(...(linked?.inputs ?? []));
      modules.set(resolve(module.file), complete(module, linked?.component));
    } catch (error) {
      diagnostics.push(describeFailure(error, relativePath(root, module.file)));
    }
  }
  const render = (severity: Diagnostic["severity"]): string => {
    const selected = diagnostics.filter((diagnostic) => diagnostic.severity === severity);
    return selected.length === 0 ? "" : renderDiagnostics(selected, sourceFiles(root, process.cwd()));
  };
  return {
    configuration,
    root,
    diagnostics,
    errors: render("error"),
    warnings: render("warning"),
    modules: Object.fromEntries(modules),
    manifest: recordInputs(inputs, begun),
  };
}

function complete({ file, code: edited, map }: InPlaceModule, component: object | undefined): RewrittenModule {
  const appended = `\nfunction ${COMPONENT_FUNCTION}() { return ${JSON.stringify(component)}; }\n`;
  const code = component === undefined ? edited : edited + appended;
  const compile = (isModule: boolean): string =>
    withInlineMap(toJavaScript(withInlineMap({ code, map }), file, isModule));
  // Only one format may be able to express the module, as with a top-level `await`.
  const javascriptOf = (isModule: boolean): string => {
    try {
      return compile(isModule);
    } catch (error) {
      return `throw new SyntaxError(${JSON.stringify(firstMessageOf(error))});`;
    }
  };
  return { code, map, javascript: { module: javascriptOf(true), commonjs: javascriptOf(false) } };
}

function describeFailure(error: unknown, file: string): Diagnostic {
  return createDiagnostic("RVN278", "cannot link the pure functions of this module", startOfFile(file), {
    scenario: [firstMessageOf(error)],
  });
}

function firstMessageOf(error: unknown): string {
  const [first] = (error as Partial<BuildFailure>).errors ?? [];
  if (first === undefined) throw error;
  return first.location === null ? first.text : `${first.location.file}: ${first.text}`;
}
