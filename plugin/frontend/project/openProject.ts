/** Opens the sources of a protocol on disk. Problems in the user's project produce diagnostics, not exceptions. */
import { existsSync, readdirSync, statSync } from "node:fs";
import { isBuiltin } from "node:module";
import { basename, dirname, join, resolve } from "node:path";
import { ts, type CompilerOptions } from "ts-morph";
import { folderWith } from "../../../decorators/manifest.ts";
import { names } from "../../analysis/quote.ts";
import { typeScriptPath } from "../../diagnostics/typeScriptPath.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { readText } from "../../diagnostics/sourceFiles.ts";
import type { Span } from "../../model/span.ts";
import { specifiersIn } from "../../loader/findSources.ts";
import { nearestConfig } from "../config/nearestConfig.ts";
import { installedTypeScript, optionsForAnalysis, WITHOUT_CONFIG } from "../config/compilerOptions.ts";
import {
  findModule,
  hasService,
  isProtocolFile,
  isProtocolFolder,
  PLAN_FILE,
  readSourcesIn,
  seemsToDeclareRole,
  variantsOf,
} from "../config/protocolFolder.ts";
import { DECLARATIONS } from "../config/workspaceSources.ts";
import { spanOfOffsets, startOfFile } from "../syntax/source/spanOf.ts";
import { findMissingImport } from "./missingImport.ts";
import type { OpenProject } from "./project.ts";
import { Workspace } from "./workspace.ts";
import {
  hasBrowserTypes,
  isSelfContained,
  lacksDeclaration,
  withoutBrowserTypes,
  withoutHostTypes,
} from "./leanProgram.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import { roleDeclarations } from "../syntax/riven/roleDeclarations.ts";

export type { OpenProject } from "./project.ts";

export type OpenResult =
  { readonly project: OpenProject; readonly diagnostics?: never } | { readonly diagnostics: readonly Diagnostic[] };

/** The location and options of a protocol, before its sources are read. */
export interface LocatedProtocol {
  /** Absolute path of the folder of the nearest tsconfig.json, or else of the nearest package.json. */
  readonly root: string;
  /** The configuration that applies; undefined in a package that has none. */
  readonly configFile: string | undefined;
  /** The options with which the protocol is read. */
  readonly options: CompilerOptions;
  /** Absolute paths of the files that are part of the protocol, sorted. */
  readonly files: readonly string[];
  /** Absolute paths of the configuration's declaration files that apply without an import. */
  readonly ambient: readonly string[];
}

/**
 * Opens the protocol in a folder, with the compiler options of the nearest tsconfig.json upwards.
 *
 * @param folder Absolute, or relative to the working directory.
 * @returns The project; or diagnostics when there is no such folder, no tsconfig.json, one that does not parse, or no
 * role.
 */
export function openProject(folder: string): OpenResult {
  const absolute = resolve(folder);
  const located = locateProtocol(absolute, folder);
  if ("diagnostics" in located) return located;
  return refuseWithoutRole(loadLean(absolute, located) ?? load(absolute, located), folder);
}

/**
 * Opens a protocol as if its `lib` had no browser, whose types take a third of the time and describe nothing that a thread
 * has. Returns undefined if that changes nothing, or if some code names one of them.
 */
export function openForNode(folder: string): OpenProject | undefined {
  const absolute = resolve(folder);
  const located = locateProtocol(absolute, folder);
  if ("diagnostics" in located || !hasBrowserTypes(located.options)) return undefined;
  const lean = loadLean(absolute, located);
  if (lean !== undefined) return lean;
  const project = load(absolute, { ...located, options: withoutBrowserTypes(located.options) });
  return lacksDeclaration(project) ? undefined : project;
}

/** @param name The name of the folder in diagnostics. */
export function locateProtocol(
  absolute: string,
  name = absolute,
): LocatedProtocol | { readonly diagnostics: readonly Diagnostic[] } {
  if (!existsSync(absolute)) return refuse(absolute, `the folder \`${name}\` does not exist`);
  if (!statSync(absolute).isDirectory()) {
    return refuse(absolute, `\`${name}\` is a file, not a folder`);
  }
  const root = rootOf(absolute);
  if (root === undefined) {
    return refuse(absolute, "no `tsconfig.json` or `package.json` in the protocol's folder or above it", {
      label: "not inside a project",
      help: "run `npx tsc --init` to create a `tsconfig.json`.",
    });
  }
  for (const module of [PLAN_FILE, "run.ts"]) {
    const [first = "", second] = variantsOf(absolute, module).filter((path) => existsSync(path));
    if (second !== undefined)
      return refuse(second, `the folder has both \`${basename(first)}\` and \`${basename(second)}\``, {
        label: "second variant of the same module",
        help: "delete or rename one of the two files.",
      });
  }
  const configFile = nearestConfig(absolute);
  const config = readConfig(configFile, root);
  if ("diagnostics" in config) return config;
  const files = protocolFiles(absolute);
  const unreadable = [...files.filter(declaresRole), ...variantsOf(absolute, PLAN_FILE)].find(isUtf16);
  if (unreadable !== undefined)
    return refuse(unreadable, `\`${basename(unreadable)}\` is saved as UTF-16`, {
      label: "TypeScript reads this, but Node and bundlers do not",
      help: "save the file as UTF-8.",
    });
  return { root, configFile, options: config.options, ambient: config.ambient, files };
}

/** Neither byte of the byte order mark is valid in UTF-8. */
function isUtf16(file: string): boolean {
  return readText(file)?.startsWith("\uFFFD\uFFFD") === true;
}

function declaresRole(file: string): boolean {
  return seemsToDeclareRole(ts.sys.readFile(file) ?? "");
}

/** Returns the folder to which the paths in the diagnostics of {@link openProject} are relative. */
export function rootOfDiagnostics(folder: string): string {
  return rootOf(resolve(folder)) ?? process.cwd();
}

function rootOf(folder: string): string | undefined {
  return folderWith("tsconfig.json", folder) ?? folderWith("package.json", folder);
}

/** Reads the options that apply to a folder; there are none when its configuration cannot be used. */
export function compilerOptionsIn(folder: string): CompilerOptions {
  const config = readConfig(nearestConfig(folder), rootOf(folder) ?? folder);
  return "diagnostics" in config ? {} : config.options;
}

/** Returns the open protocol, or a diagnostic if it has no role. */
export function refuseWithoutRole(project: OpenProject, folder: string): OpenResult {
  const { root, sources } = project;
  if (roleDeclarations(sources).length > 0) return { project };
  const missingImport = findMissingImport(project);
  if (missingImport !== undefined) return { diagnostics: [missingImport] };
  const files = sources.map((source) => source.getFilePath());
  const span = wholeFile(files[0] ?? resolve(folder), root);
  const below = existsSync(project.folder) ? protocolsBelow(project.folder) : [];
  const paths = below.map((path) => relativePath(root, path));
  const details =
    below.length === 0 ? {} : { help: `name the folder of a service or a protocol: ${names(paths, "or")}.` };
  return { diagnostics: [createDiagnostic("RVN403", noRole(folder, files), span, details)] };
}

function load(folder: string, { root, files, ambient, options }: LocatedProtocol): OpenProject {
  const plan = findModule(folder, PLAN_FILE);
  return new Workspace(options).open({ root, folder, files, plan }, ambient);
}

/** Returns undefined if the protocol needs the types of its host. An import of Node's modules shows that at once. */
function loadLean(folder: string, located: LocatedProtocol): OpenProject | undefined {
  if (located.files.some((file) => specifiersIn(ts.sys.readFile(file) ?? "").some(isBuiltin))) return undefined;
  const lean = load(folder, { ...located, options: withoutHostTypes(located.options) });
  return isSelfContained(lean) ? lean : undefined;
}

/** Tests whether a folder seems to hold a protocol or a service. */
export function hasRoles(folder: string): boolean {
  return protocolFiles(folder).some(declaresRole);
}

/** Lists the sources, skipping subfolders with their own plan, service or tsconfig.json, which are separate protocols. */
function protocolFiles(folder: string): readonly string[] {
  // A service lies among the application's own modules, which need no analysis unless it imports them.
  if (hasService(folder)) {
    return [...readSourcesIn(folder)].flatMap(([path, text]) => (seemsToDeclareRole(text) ? [path] : [])).sort();
  }
  const walk = (relative: string): string[] =>
    readdirSync(join(folder, relative), { withFileTypes: true }).flatMap((entry) => {
      const path = relative === "" ? entry.name : `${relative}/${entry.name}`;
      if (entry.isDirectory()) {
        const isPart = isProtocolFolder([entry.name]) && !isSeparate(join(folder, path));
        return isPart ? walk(path) : [];
      }
      return entry.isFile() && isProtocolFile(path) ? [path] : [];
    });
  return walk("")
    .sort()
    .map((path) => join(folder, path));
}

function isSeparate(folder: string): boolean {
  return findModule(folder, PLAN_FILE) !== undefined || existsSync(join(folder, "tsconfig.json")) || hasService(folder);
}

/** Finds the folders below one that have services or a plan, for a command that was run in the project's root. */
export function protocolsBelow(folder: string): readonly string[] {
  const children = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && isProtocolFolder([entry.name]))
    .map(({ name }) => join(folder, name));
  const isProtocol = (child: string): boolean => hasService(child) || findModule(child, PLAN_FILE) !== undefined;
  return children.flatMap((child) => [...(isProtocol(child) ? [child] : []), ...protocolsBelow(child)]);
}

interface Configuration extends Pick<LocatedProtocol, "options" | "ambient"> {
  /** Absolute paths of the files that it lists. */
  readonly included: readonly string[];
}

export function readConfig(
  configFile: string | undefined,
  root: string,
): Configuration | { readonly diagnostics: readonly Diagnostic[] } {
  if (configFile === undefined) return { options: optionsForAnalysis(WITHOUT_CONFIG, root), ambient: [], included: [] };
  const read = ts.readConfigFile(configFile, (file) => ts.sys.readFile(file));
  const parsed =
    read.error === undefined
      ? ts.parseJsonConfigFileContent(read.config, ts.sys, dirname(configFile), undefined, configFile)
      : undefined;
  const errors = read.error === undefined ? (parsed?.errors ?? []) : [read.error];
  const newer = (installedTypeScript(root) ?? 0) > 6 ? errors.filter(namesNewerEdition) : [];
  if (parsed !== undefined && newer.length > 0) useLatestEdition(parsed.options);
  // A project may list no files, because Riven finds them itself.
  const serious = errors.filter(
    (error) => error.category === ts.DiagnosticCategory.Error && !NO_INPUTS.has(error.code) && !newer.includes(error),
  );
  const first = serious[0];
  if (first !== undefined || parsed === undefined) {
    const text =
      first === undefined ? "this file could not be read" : ts.flattenDiagnosticMessageText(first.messageText, " ");
    return {
      diagnostics: [
        createDiagnostic("RVN400", `cannot load \`${basename(configFile)}\``, diagnosticSpan(first, configFile, root), {
          label: text,
          help: "correct the file; `npx tsc --showConfig` shows how TypeScript reads it.",
        }),
      ],
    };
  }
  const included = parsed.fileNames;
  return {
    options: optionsForAnalysis(parsed.options, dirname(configFile)),
    ambient: included.filter(isAmbient),
    included,
  };
}

/**
 * Tests for a declaration file that is a script, or that augments the globals or a module. The others apply only where
 * they are imported.
 */
function isAmbient(path: string): boolean {
  const text = DECLARATIONS.test(path) ? ts.sys.readFile(path) : undefined;
  if (text === undefined) return false;
  const file = ts.createSourceFile(path, text, ts.ScriptTarget.Latest);
  return !ts.isExternalModule(file) || file.statements.some(ts.isModuleDeclaration);
}

/** TypeScript's code for a value that an option does not have. */
const UNKNOWN_VALUE = 6046;

/** Tests for a `target` or a `lib` that Riven's own TypeScript does not know, such as `es2026`. */
function namesNewerEdition({ code, messageText }: ts.Diagnostic): boolean {
  return code === UNKNOWN_VALUE && /'--(?:target|lib)'/.test(ts.flattenDiagnosticMessageText(messageText, " "));
}

/** The parser has dropped the values that it does not know. */
function useLatestEdition(options: ts.CompilerOptions): void {
  options.target ??= ts.ScriptTarget.ES2025;
  options.lib = [...(options.lib ?? ["lib.dom.d.ts"]), "lib.esnext.d.ts"];
}

/** TypeScript's codes for a configuration without input files. */
const NO_INPUTS = new Set([18002, 18003]);

function diagnosticSpan(error: ts.Diagnostic | undefined, file: string, root: string): Span {
  const whole = wholeFile(file, root);
  if (error?.file === undefined || error.start === undefined) return whole;
  return spanOfOffsets(error.file, error.start, error.start + (error.length ?? 0), whole.file);
}

function noRole(folder: string, files: readonly string[]): string {
  if (files.length === 0) return `\`${folder}\` has no TypeScript source files`;
  return `no class in \`${folder}\` is decorated with \`@Role()\``;
}

function refuse(
  path: string,
  message: string,
  details?: { readonly label: string; readonly help: string },
): { readonly diagnostics: readonly Diagnostic[] } {
  return { diagnostics: [createDiagnostic("RVN400", message, wholeFile(path, rootOfDiagnostics(path)), details)] };
}

/** Returns the span for a diagnostic about a whole file or folder. */
function wholeFile(path: string, root: string): Span {
  return startOfFile(relativePath(typeScriptPath(root), typeScriptPath(path)));
}
