/** Rewrites one module, and gives it the component of its pure functions. */
import type { ts } from "ts-morph";
import { nameOf } from "../../frontend/ahead/callGraph.ts";
import { emitsCommonJs } from "../../frontend/config/compilerOptions.ts";
import type { AheadProject } from "../../frontend/inPlace/application.ts";
import { sliceOf } from "../../frontend/inPlace/checkPure.ts";
import type { CompiledPure } from "../../frontend/inPlace/compiledPure.ts";
import type { AheadHandler, InPlacePredictor } from "../../frontend/inPlace/readHandlers.ts";
import type { ResolvedImport } from "../../loader/importsOfNode.ts";
import { editModule, type ModuleUses } from "./editModule.ts";
import { importsOfSlice, printSlice } from "./printSlice.ts";

export interface InPlaceModule {
  readonly file: string;
  /** Its TypeScript. If it has a component, the linker must append `COMPONENT_FUNCTION`. */
  readonly code: string;
  readonly map: string;
  readonly component: ComponentSource | undefined;
}

/** The workers' program for the pure functions of one module. */
export interface ComponentSource {
  /** The functions that the module declares, and those of compiled packages that its predictors call. */
  readonly functions: readonly string[];
  readonly compiled: readonly CompiledPure[];
  /** The sliced modules, by absolute path. */
  readonly modules: ReadonlyMap<string, string>;
  readonly imports: readonly ResolvedImport[];
  /** True if the application loads the packages of the module with `require`. */
  readonly isCommonJs: boolean;
}

export function groupByModule(
  handlers: readonly AheadHandler[],
  predictors: readonly (InPlacePredictor & { readonly compiled: readonly CompiledPure[] })[],
  functions: readonly ts.VariableDeclaration[],
): ReadonlyMap<ts.SourceFile, ModuleUses> {
  const nodes = [
    ...handlers.map(({ marker }) => marker),
    ...predictors.map(({ predictor }) => predictor),
    ...functions,
  ];
  const files = new Set(nodes.map((node) => node.getSourceFile()));
  const usesIn = (file: ts.SourceFile): ModuleUses => {
    const own = predictors.filter(({ predictor }) => predictor.getSourceFile() === file);
    const compiled = new Map(own.flatMap((each) => each.compiled).map((pure) => [pure.name, pure]));
    const declared = functions.filter((declaration) => declaration.getSourceFile() === file);
    return {
      handlers: handlers.filter(({ marker }) => marker.getSourceFile() === file),
      predictors: own.map(({ predictor }) => predictor),
      functions: declared,
      compiled: [...compiled.values()].filter(
        ({ name }) => !declared.some((declaration) => nameOf(declaration) === name),
      ),
    };
  };
  return new Map([...files].map((file) => [file, usesIn(file)]));
}

export function emitModule({ graph, open }: AheadProject, file: ts.SourceFile, uses: ModuleUses): InPlaceModule {
  const { functions, compiled } = uses;
  const { fileName } = file;
  const edited = { file: fileName, ...editModule(graph, file, uses) };
  if (functions.length + compiled.length === 0) return { ...edited, component: undefined };
  const followsPackage = /\.tsx?$/.test(fileName);
  const isCommonJs = followsPackage
    ? emitsCommonJs(open.program.getCompilerOptions(), fileName.replace(/\/[^/]*$/, ""))
    : fileName.endsWith(".cts");
  const slice = sliceOf(graph, functions);
  const [modules, imports] = [printSlice(slice), importsOfSlice(slice)];
  return { ...edited, component: { functions: functions.map(nameOf), compiled, modules, imports, isCommonJs } };
}
