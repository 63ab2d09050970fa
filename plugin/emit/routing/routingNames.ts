/** Assigns local names to the author's declarations that the routing table uses, and collects their imports. */
import { posix } from "node:path";
import { pascalCase } from "../text/names.ts";
import { findRole, type Handler, type ModuleDeclaration, type Protocol, type Role } from "../../model/protocol.ts";
import { EmissionError } from "../emissionError.ts";
import type { ImportedName } from "../text/imports.ts";
import type { NameResolver } from "./keyFunctions.ts";
import { originalRole } from "../outputClasses.ts";
import { freeNames, readSourceText } from "../text/sourceText.ts";
import { rebaseSpecifier, specifierOf, type ImportEnding } from "../text/specifiers.ts";

/** The names that the routing table itself uses, including function parameters. */
const RESERVED = [
  "routing",
  "RoutingTable",
  "KeyValue",
  "Bound",
  "Parameters",
  "NonNullable",
  "m",
  "f",
  "from",
  "keys",
  "_",
];

export class RoutingNames implements NameResolver {
  private readonly found = new Map<string, ImportedName>();
  private readonly taken = new Set(RESERVED);

  constructor(
    private readonly protocol: Protocol,
    private readonly folder: string,
    private readonly ending: ImportEnding,
  ) {}

  get imports(): readonly ImportedName[] {
    return [...this.found.values()];
  }

  readonly declared = (file: string, name: string): string =>
    this.import({ specifier: specifierOf(file, this.folder, this.ending), name, local: name, typeOnly: false });

  readonly payloadType = (handler: Handler): string => this.messageType(handler.role, handler.name);

  /** Prints a type such as `Parameters<Leader["vote"]>[0]`. */
  messageType(roleName: string, message: string): string {
    const role = findRole(this.protocol, roleName);
    if (role === undefined) throw new Error(`There is no role ${roleName}.`);
    const imported = originalRole(this.protocol, role, this.folder, this.ending);
    return `Parameters<${this.import({ ...imported, typeOnly: true })}[${JSON.stringify(message)}]>[0]`;
  }

  /**
   * Returns an expression from the role's module unchanged, and imports the names that it uses.
   *
   * @throws EmissionError when one of those names is not exported.
   */
  expression(text: string, role: Role): string {
    const source = readSourceText(text);
    const module = this.protocol.modules.find(({ file }) => file === role.file);
    for (const name of freeNames(source, [{ start: 0, end: text.length }]).keys()) {
      const declaration = module?.declarations.find((candidate) => candidate.name === name);
      if (declaration !== undefined) this.importAs(importOf(declaration, this.folder, this.ending), declaration);
    }
    return text;
  }

  private import(request: ImportedName): string {
    const key = JSON.stringify([request.specifier, request.name]);
    const known = this.found.get(key);
    const local = known?.local ?? this.freeName(request);
    this.taken.add(local);
    this.found.set(key, { ...request, local, typeOnly: request.typeOnly && known?.typeOnly !== false });
    return local;
  }

  /** Returns the preferred name or, after a collision, one that mentions its module: `hashFromProtocol`. */
  private freeName({ local, specifier }: ImportedName): string {
    if (!this.taken.has(local)) return local;
    const qualified = `${local}From${pascalCase(posix.parse(specifier).name)}`;
    let name = qualified;
    for (let n = 2; this.taken.has(name); n += 1) name = `${qualified}${String(n)}`;
    return name;
  }

  private importAs(request: ImportedName | undefined, { name, span }: ModuleDeclaration): void {
    if (request === undefined) {
      throw new EmissionError(`\`${name}\` is not exported`, span, {
        label: "the routing table uses this to merge the sorted lists of all partitions",
        help: `export \`${name}\`.`,
      });
    }
    if (this.import(request) !== name) {
      throw new EmissionError(`\`${name}\` collides with a name in the routing table`, span, {
        label: "the routing table must import this declaration",
        help: `rename \`${name}\`.`,
      });
    }
  }
}

function importOf(declaration: ModuleDeclaration, folder: string, ending: ImportEnding): ImportedName | undefined {
  const { name: local, span, exported, imported, kind } = declaration;
  if (imported !== undefined) {
    const specifier = rebaseSpecifier(imported.module, span.file, folder);
    return { specifier, name: imported.name, local, typeOnly: imported.typeOnly };
  }
  const specifier = specifierOf(span.file, folder, ending);
  return exported ? { specifier, name: local, local, typeOnly: kind === "type" } : undefined;
}
