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
  importOf,
  locateApplication,
  openApplication,
  openProject,
  relativePath,
  startOfFile,
  type ComponentSource,
  type InPlaceModule,
  type InPlaceResult,
  type OpenProject,
} from "../../plugin/internal.ts";
import { withBaseConfigs } from "../../plugin/link/configurations.ts";
import { linkComponent, type LinkedComponent } from "../../plugin/link/linkComponent.ts";
import { requireStateless, StatefulModuleError } from "../../plugin/link/requireStateless.ts";
import { withInlineMap } from "../../plugin/loader/bindModule.ts";
import { overlay } from "../../plugin/loader/overlay.ts";
import {
  type BuiltApplication,
  type InPlaceOptions,
  type RewrittenModule,
  type UnlinkedComponent,
} from "../../plugin/loader/rewriteInPlace.ts";
import { toJavaScript } from "../../plugin/transformer/transpile.ts";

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
  { external, leavesUnlinked = false, corrected = [] }: InPlaceOptions,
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
      const unlinked = module.component && printComponent(resolve(module.file), module.component, checked.inputs);
      const linked = unlinked && !leavesUnlinked ? await linkComponent(unlinked, { external, corrected }) : undefined;
      if (corrected.length > 0) requireStateless(linked?.inputs ?? [], checked.inputs);
      inputs.push(...(linked?.inputs ?? []));
      modules.set(resolve(module.file), complete(module, linked, leavesUnlinked ? unlinked : undefined));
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

export function printComponent(file: string, source: ComponentSource, analysed: readonly string[]): UnlinkedComponent {
  const { functions, isCommonJs } = source;
  const compiled = source.compiled.map((pure, index) => ({ name: pure.name, ...importOf(pure, index) }));
  const own = functions.length === 0 ? "const $functions = {};" : `import { $functions } from ${JSON.stringify(file)};`;
  const provided = ["...$functions", ...compiled.map(({ name, value }) => `"${name}": ${value}`)].join(", ");
  const entry = [own, ...compiled.map(({ statement }) => statement), `$provide({ ${provided} });`].join("\n");
  const texts = Object.fromEntries([...source.modules].map(([path, text]) => [resolve(path), text]));
  texts[file] &&= `${texts[file]}\nexport const $functions = { ${functions.join(", ")} };`;
  const imports = source.imports.map((each) => ({
    ...each,
    importer: resolve(each.importer),
    file: resolve(each.file),
    isRequire: isCommonJs,
  }));
  return { file, entry, texts, imports, analysed, isCommonJs };
}

function complete(
  { file, code: edited, map }: InPlaceModule,
  linked: LinkedComponent | undefined,
  unlinked: UnlinkedComponent | undefined,
): RewrittenModule {
  const { component, imports = [] } = linked ?? {};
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
  return { code, map, javascript: { module: javascriptOf(true), commonjs: javascriptOf(false) }, imports, unlinked };
}

function describeFailure(error: unknown, file: string): Diagnostic {
  return createDiagnostic("RVN278", "cannot link the pure functions of this module", startOfFile(file), {
    scenario: [error instanceof StatefulModuleError ? error.message : firstMessageOf(error)],
  });
}

function firstMessageOf(error: unknown): string {
  const [first] = (error as Partial<BuildFailure>).errors ?? [];
  if (first === undefined) throw error;
  return first.location === null ? first.text : `${first.location.file}: ${first.text}`;
}
