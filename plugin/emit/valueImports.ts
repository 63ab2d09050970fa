import { freshName } from "../analysis/slicing/freshNames.ts";
import { cached } from "../model/lookUp.ts";
import type { OutputContext } from "./outputClasses.ts";
import { printImports, type ImportedName } from "./text/imports.ts";
import { specifierOf } from "./text/specifiers.ts";

export type ImportContext = Pick<OutputContext, "folder" | "ending" | "viaPackage">;

/** The imports of a generated table. Two modules may export one name, so each value gets a local name of its own. */
export class ValueImports {
  readonly #imports: Map<string, ImportedName>;
  readonly #declared: readonly string[];
  readonly #context: ImportContext;

  /** The table's module declares the constant `table`, with a type of `riven/runtime`. */
  constructor(table: string, type: string, context: ImportContext) {
    this.#imports = new Map([[type, { specifier: "riven/runtime", name: type, local: type, typeOnly: true }]]);
    this.#declared = [table, "default"];
    this.#context = context;
  }

  /**
   * Imports an export of a file of the project, and returns its local name.
   *
   * @param file Relative to the project root.
   */
  add(file: string, name: string, preferred = name): string {
    const { folder, ending, viaPackage } = this.#context;
    return this.#import(specifierOf(file, folder, ending), name, preferred, viaPackage);
  }

  addFromPackage(specifier: string, name: string, preferred: string): string {
    return this.#import(specifier, name, preferred, (imported) => imported);
  }

  #import(specifier: string, name: string, preferred: string, viaPackage: ImportContext["viaPackage"]): string {
    const key = `${specifier} ${name}`;
    const taken = new Set([...this.#declared, ...[...this.#imports.values()].map(({ local }) => local)]);
    const local = freshName([preferred, `${preferred}Component`], taken);
    return cached(this.#imports, key, () => viaPackage({ specifier, name, local, typeOnly: false })).local;
  }

  print(): string {
    return printImports([...this.#imports.values()]);
  }
}
