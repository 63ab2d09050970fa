/** Lists the modules to bind from the protocols' sources, because a module may be transformed before its build. */
import { join, resolve } from "node:path";
import { isCurrent, type BuildManifest, type Manifest } from "../../decorators/manifest.ts";
import { readText } from "../diagnostics/sourceFiles.ts";
import { findProtocol } from "../editor/index.ts";
import { isNamed, OUTPUT_FOLDER, seemsToDeclareRole } from "../internal.ts";
import { findSources } from "../loader/findSources.ts";
import { bindsAll, maySimulate, needsBinding, type ListedModules } from "../loader/listedModules.ts";
import type { BuiltProtocols } from "./builtProtocols.ts";

export class BoundModules {
  /** By the path of `rewritten/`. */
  readonly #manifests = new Map<string, Manifest>();
  #listed: ListedModules | undefined;

  constructor(private readonly protocols: BuiltProtocols) {}

  /** The modules on whose imports the list depends. */
  get inputs(): readonly string[] {
    return this.#listed === "all" ? [] : this.#modulesOf(() => true);
  }

  /** Tests whether a service that runs on threads only imports a module. Call {@link has} first. */
  isOfPlainService(file: string): boolean {
    return this.#modulesOf((manifest) => !hasComponents(manifest)).includes(resolve(file));
  }

  has(file: string): boolean {
    return needsBinding(file, (root) => {
      const isStale = [...this.#manifests].some(([folder, manifest]) => !isCurrent(manifest, folder));
      // A watcher may have seen a new protocol.
      const isNew = this.#listed !== "all" && !this.inputs.includes(resolve(file)) && folderOfRoles(file) !== undefined;
      if (this.#listed === undefined || isStale || isNew) this.#listed = this.#list(root);
      return this.#listed;
    });
  }

  #list(root: string): ListedModules {
    this.#manifests.clear();
    const sources = findSources(root);
    if (maySimulate(sources) || bindsAll(root, this.#read(sources))) return "all";
    return this.#modulesOf(hasComponents);
  }

  #modulesOf(isSelected: (manifest: Manifest) => boolean): readonly string[] {
    return [...this.#manifests]
      .filter(([, manifest]) => isSelected(manifest))
      .flatMap(([folder, { inputs }]) => Object.keys(inputs).map((path) => resolve(folder, path)));
  }

  /** Is lazy, because a protocol without a current build must be compiled. */
  *#read(sources: readonly string[]): Iterable<Manifest | undefined> {
    for (const folder of new Set(sources.flatMap((file) => folderOfRoles(file) ?? []))) {
      const manifest = this.protocols.manifestOf(folder);
      if (manifest !== undefined) this.#manifests.set(join(folder, OUTPUT_FOLDER), manifest);
      yield manifest;
    }
  }
}

/** Services that run on threads only have no `index.ts`, and no host that their modules could be bound to. */
function hasComponents({ outputs }: Partial<BuildManifest>): boolean {
  return outputs?.some((name) => isNamed(name, "index.ts")) ?? true;
}

function folderOfRoles(file: string): string | undefined {
  return seemsToDeclareRole(readText(file) ?? "") ? findProtocol(file, new Map()) : undefined;
}
