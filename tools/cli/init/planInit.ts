/** Computes the changes that `riven init` makes to a project, without writing them. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  compilerOptionsIn,
  defaultEnding,
  folderWith,
  installedTypeScript,
  keepsDecorators,
  nearestConfig,
  needsMtsInCommonJs,
} from "../../../plugin/internal.ts";
import { displayPath } from "../folder.ts";
import { UsageError } from "../../usageError.ts";
import { isObject, parseObject, withValue } from "./editJson.ts";
import { exampleFiles } from "./example.ts";

export interface Change {
  /** Relative to the project, with forward slashes. */
  readonly path: string;
  readonly text: string;
  /** A short description for the command's output. */
  readonly description: string;
}

export interface InitPlan {
  readonly changes: readonly Change[];
  /** True if the project's TypeScript can load the editor plugin. */
  readonly hasPlugins: boolean;
  /** True if `tsc` would leave the decorators in its output, with the project's own settings. */
  readonly keepsDecorators: boolean;
}

export interface InitOptions {
  /** The example's folder, relative to the project, or undefined for no example. */
  readonly example: string | undefined;
  /** Riven's version. */
  readonly version: string;
}

/**
 * @param folder Absolute path of the project.
 * @throws UsageError if package.json is missing, or a file that needs a change cannot be parsed.
 */
export function planInit(folder: string, { example, version }: InitOptions): InitPlan {
  const manifest = readText(folder, "package.json");
  if (manifest === undefined)
    throw new UsageError(
      "There is no package.json here.",
      "Run npm init first. To choose the folder of the example in an existing package, use --example.",
    );
  const declared = parseObject(manifest, "package.json");
  const hasPlugins = supportsPlugins(folder, declared);
  const changes = [
    ...addDependency(manifest, version),
    ...configureTypeScript(folder, join(folder, example ?? "src"), hasPlugins),
    ...(hasPlugins ? chooseTypeScript(folder) : []),
    ...(example === undefined ? [] : addExample(folder, example, declared["type"] === "module")),
  ];
  const options = compilerOptionsIn(join(folder, example ?? "src"));
  return { changes, hasPlugins, keepsDecorators: keepsDecorators(options) };
}

const DEPENDENCIES = ["dependencies", "devDependencies", "peerDependencies", "optionalDependencies"];

function addDependency(text: string, version: string): readonly Change[] {
  const manifest = parseObject(text, "package.json");
  if (manifest["name"] === "riven" || dependencyIn(manifest, "riven") !== undefined) return [];
  const changed = withValue(text, ["dependencies", "riven"], `^${version}`);
  return [{ path: "package.json", text: changed, description: "adds riven as a dependency" }];
}

function dependencyIn(manifest: { readonly [key: string]: unknown }, name: string): unknown {
  return DEPENDENCIES.map((kind) => manifest[kind]).find((listed) => isObject(listed) && name in listed);
}

/** Tests whether the project's TypeScript server supports plugins. TypeScript 7 does not. */
function supportsPlugins(folder: string, manifest: { readonly [key: string]: unknown }): boolean {
  const listed = dependencyIn(manifest, "typescript");
  const range = isObject(listed) ? listed["typescript"] : undefined;
  const major = installedTypeScript(folder) ?? (typeof range === "string" ? /\d+/.exec(range)?.[0] : undefined);
  return major !== undefined && Number(major) < 7;
}

/** `esnext` as the target would leave decorators in the output, which Node cannot run. */
const NEW_CONFIG = `{
  "compilerOptions": {
    "target": "es2024",
    "lib": ["esnext", "dom"],
    "module": "nodenext",
    "strict": true,
    "rewriteRelativeImportExtensions": true,
    "rootDir": ".",
    "outDir": "dist",
    "skipLibCheck": true
  }
}
`;

/** Lists Node's types if they are installed, in place of the browser's, which only declare `console` and the timers. */
function newConfig(folder: string): string {
  if (folderWith("node_modules/@types/node", folder) === undefined) return NEW_CONFIG;
  return withValue(
    withValue(NEW_CONFIG, ["compilerOptions", "lib"], ["esnext"]),
    ["compilerOptions", "types"],
    ["node"],
  );
}

/**
 * @param sources Absolute path of the folder for protocols. Editors read plugins from the configuration that covers it.
 */
function configureTypeScript(folder: string, sources: string, hasPlugins: boolean): readonly Change[] {
  const config = existsSync(join(folder, "tsconfig.json")) ? nearestConfig(sources) : undefined;
  const path = config === undefined ? "tsconfig.json" : displayPath(config, folder);
  const present = readText(folder, path);
  const text = present ?? newConfig(folder);
  const own = parseObject(text, path)["compilerOptions"];
  // A `plugins` list replaces the inherited one, so the inherited entries must be repeated.
  const listed = (isObject(own) ? own["plugins"] : undefined) ?? compilerOptionsIn(sources)["plugins"];
  const plugins: readonly unknown[] = Array.isArray(listed) ? listed : [];
  const isListed = plugins.some((plugin) => isObject(plugin) && plugin["name"] === "riven");
  const description = "enables the editor plugin";
  if (hasPlugins && !isListed) {
    const changed = withValue(text, ["compilerOptions", "plugins"], [...plugins, { name: "riven" }]);
    return [{ path, text: changed, description }];
  }
  return present === undefined ? [{ path, text, description: "sets the compiler options" }] : [];
}

/** Points VS Code at the project's TypeScript. Its bundled TypeScript would not find plugins in the project. */
function chooseTypeScript(folder: string): readonly Change[] {
  const path = ".vscode/settings.json";
  const present = readText(folder, path) ?? "{}\n";
  const settings = parseObject(present, path);
  // Keep an existing choice, under either the old or the new name of the setting.
  if ("typescript.tsdk" in settings || "js/ts.tsdk.path" in settings) return [];
  // In a workspace, TypeScript is installed at the root.
  const owner = folderWith("node_modules/typescript", folder) ?? folder;
  const located = withValue(
    present,
    ["typescript.tsdk"],
    `${displayPath(owner, folder)}/node_modules/typescript/lib`.replace(/^\.\//, ""),
  );
  const text = withValue(located, ["typescript.enablePromptUseWorkspaceTsdk"], true);
  return [{ path, text, description: "lets VS Code use the project's TypeScript, which loads the plugin" }];
}

function addExample(folder: string, example: string, isEsm: boolean): readonly Change[] {
  if (existsSync(join(folder, example))) return [];
  const hasConfig = existsSync(join(folder, "tsconfig.json"));
  const options = compilerOptionsIn(join(folder, example));
  // `npm init -y` followed by `tsc --init` makes such a project.
  const extension = hasConfig && !isEsm && needsMtsInCommonJs(options) ? ".mts" : ".ts";
  const files = exampleFiles(hasConfig ? defaultEnding(options) : ".ts", extension);
  return files.map(({ name, text, description }) => ({ path: `${example}/${name}`, text, description }));
}

function readText(folder: string, path: string): string | undefined {
  const file = join(folder, path);
  return existsSync(file) ? readFileSync(file, "utf8") : undefined;
}
