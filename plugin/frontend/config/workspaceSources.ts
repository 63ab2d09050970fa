/**
 * A package of a workspace may name `dist/index.d.ts` as its types. Riven analyses the source of that file instead, if a
 * declaration map or the package's `tsconfig.json` leads to it.
 */
import { posix } from "node:path";
import { ts } from "ts-morph";
import { folderWith } from "../../../decorators/manifest.ts";
import { readPackage } from "../../loader/packageOf.ts";
import { cached } from "../../model/lookUp.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";

export const DECLARATIONS = /\.d\.[cm]?ts$/;

/** Extends a host, which follows the link from `node_modules` to a package, so that it arrives at the source. */
export function withWorkspaceSources<Host extends ts.ModuleResolutionHost>(host: Host): Host {
  const sources = new Map<string, string>();
  const realpath = (path: string): string => {
    const real = host.realpath?.(path) ?? path;
    const isOfWorkspace =
      DECLARATIONS.test(real) && path.includes("/node_modules/") && !real.includes("/node_modules/");
    return isOfWorkspace ? cached(sources, real, () => sourceOf(real) ?? real) : real;
  };
  return { ...host, realpath };
}

function sourceOf(declarations: string): string | undefined {
  const owner = folderWith("package.json", posix.dirname(declarations));
  if (owner === undefined || readPackage(owner).name === RIVEN) return undefined;
  const source = mappedSource(declarations) ?? configuredSource(declarations, owner);
  return source !== undefined && ts.sys.fileExists(source) ? source : undefined;
}

/** A file that bundles the declarations of several sources has no single one. */
function mappedSource(declarations: string): string | undefined {
  const map: unknown = ts.readConfigFile(`${declarations}.map`, (path) => ts.sys.readFile(path)).config;
  const { sources, sourceRoot } = (map ?? {}) as { readonly sources?: unknown; readonly sourceRoot?: unknown };
  const [source, another] = Array.isArray(sources) ? (sources as readonly unknown[]) : [];
  if (typeof source !== "string" || another !== undefined) return undefined;
  return posix.join(posix.dirname(declarations), typeof sourceRoot === "string" ? sourceRoot : "", source);
}

function configuredSource(declarations: string, owner: string): string | undefined {
  const host = { ...ts.sys, onUnRecoverableConfigFileDiagnostic: () => undefined };
  const project = ts.getParsedCommandLineOfConfigFile(posix.join(owner, "tsconfig.json"), undefined, host);
  return project?.fileNames.find(
    (file) => !DECLARATIONS.test(file) && ts.getOutputFileNames(project, file, false).includes(declarations),
  );
}
