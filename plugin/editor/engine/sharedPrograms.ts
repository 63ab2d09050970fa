/**
 * Shares one program among all protocols under a tsconfig.json. TypeScript's library and package types are read once,
 * and after an edit the new program reuses every syntax tree except that of the edited file.
 */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { typeScriptPath } from "../../diagnostics/typeScriptPath.ts";
import { CachedReadings } from "../../frontend/incremental/cachedReadings.ts";
import {
  locateProtocol,
  refuseWithoutRole,
  type LocatedProtocol,
  type OpenResult,
} from "../../frontend/project/openProject.ts";
import {
  findModule,
  hasService,
  isProtocolFile,
  PLAN_FILE,
  seemsToDeclareRole,
} from "../../frontend/config/protocolFolder.ts";
import { Workspace, type WorkspacePackages } from "../../frontend/project/workspace.ts";
import { relativePath } from "../../frontend/syntax/source/relativePath.ts";
import { configurationOf, locateApplication, openApplication } from "../../frontend/inPlace/application.ts";
import { findAheadModules, seemsToImportAhead } from "../../loader/findAheadModules.ts";
import { cached } from "../../model/lookUp.ts";
import { findProtocol, type UnsavedTexts } from "./findProtocol.ts";
import { withTypesOfRiven } from "./typesOfRiven.ts";

export class SharedPrograms {
  readonly #unsaved: UnsavedTexts;
  /** Keyed by the path of the tsconfig.json. */
  readonly #workspaces = new Map<string, Workspace>();
  /** Caches each protocol's files and options, because locating them on disk takes longer than processing an edit. */
  readonly #located = new Map<string, LocatedProtocol>();
  /** Keyed by the protocol's folder. */
  readonly #readings = new Map<string, CachedReadings>();
  /** The saved modules that import `Ahead`, by configuration. */
  readonly #aheadModules = new Map<string, readonly string[]>();

  constructor(unsaved: UnsavedTexts) {
    this.#unsaved = unsaved;
  }

  /** Opens a protocol like `openProject`, but prefers unsaved texts to those on disk. */
  open(folder: string): OpenResult {
    const located = this.#located.get(folder) ?? locateProtocol(folder);
    if ("diagnostics" in located) return located;
    this.#located.set(folder, located);
    const { root, configFile = root } = located;
    const workspace = this.#workspaceFor(configFile, located);
    const onlyOpen = [...this.#unsaved].flatMap(([file, text]) => {
      const isNew = !located.files.includes(file) && isProtocolFile(relativePath(folder, file));
      if (!isNew || findProtocol(file, this.#unsaved) !== folder) return [];
      // The other modules beside a service are the application's.
      return seemsToDeclareRole(text) || !hasService(folder) ? [file] : [];
    });
    const files = [...new Set([...located.files.map(typeScriptPath), ...onlyOpen])].sort();
    const plan =
      findModule(folder, PLAN_FILE, (path) => this.#unsaved.has(typeScriptPath(path)) || existsSync(path)) ??
      join(folder, PLAN_FILE);
    const cache = this.readingsOf(folder);
    const opened = workspace.open({ root, folder, files, plan }, located.ambient);
    return refuseWithoutRole({ ...opened, cache, unsaved: this.#unsaved }, folder);
  }

  readingsOf(folder: string): CachedReadings {
    return cached(this.#readings, folder, () => new CachedReadings());
  }

  /** Opens the application that has this configuration. If none of its modules imports `Ahead`, it has no diagnostics. */
  openApplication(configuration: string): OpenResult {
    const saved = cached(this.#aheadModules, configuration, () => findAheadModules(dirname(configuration)));
    const open = [...this.#unsaved].flatMap(([file, text]) => (seemsToImportAhead(text) ? [file] : []));
    const modules = [...new Set([...saved, ...open])].filter((file) => configurationOf(file) === configuration);
    if (modules.length === 0) return { diagnostics: [] };
    const located = locateApplication(modules);
    if ("diagnostics" in located) return located;

    // The protocols of the same configuration should not pay for all of its files.
    return {
      project: openApplication(located, this.#workspaceFor(`${configuration} as a whole`, located, "declarations")),
    };
  }

  #workspaceFor(
    key: string,
    { options, root }: Pick<LocatedProtocol, "options" | "root">,
    packages?: WorkspacePackages,
  ): Workspace {
    return cached(this.#workspaces, key, () => new Workspace(withTypesOfRiven(options, root), this.#unsaved, packages));
  }

  /** Returns the text that the programs have for a file. It may be older than the text on disk. */
  textOf(file: string): string | undefined {
    return [...this.#workspaces.values()].map((workspace) => workspace.textOf(file)).find((text) => text !== undefined);
  }

  /** Reloads a file in every workspace that contains it. */
  update(file: string): void {
    for (const workspace of this.#workspaces.values()) workspace.update(file);
    if (!this.#unsaved.has(file)) this.#aheadModules.clear();
  }

  /**
   * Discards all caches. Imports may resolve differently after files are created or deleted, or a configuration
   * changes.
   */
  reset(): void {
    this.#workspaces.clear();
    this.#readings.clear();
    this.#located.clear();
    this.#aheadModules.clear();
  }
}
