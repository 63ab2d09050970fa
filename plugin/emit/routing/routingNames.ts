/** Assigns local names to the author's declarations that the routing table uses, and collects their imports. */
import { posix } from "node:path";
import { freshName } from "../../analysis/slicing/freshNames.ts";
import { pascalCase } from "../text/names.ts";
import { findRole, type Handler, type Protocol } from "../../model/protocol.ts";
import { GLOBALS } from "../../model/pureForm.ts";
import type { ImportedName } from "../text/imports.ts";
import type { NameResolver } from "./keyFunctions.ts";
import { importFrom, originalRole, type OutputContext } from "../outputClasses.ts";
import { messageOf } from "../../model/variants.ts";

/** The names that the routing table itself uses, including function parameters. */
const RESERVED = [
  "routing",
  "RoutingTable",
  "KeyValue",
  "Bound",
  "Parameters",
  "NonNullable",
  "Extract",
  "m",
  "f",
  "from",
  "keys",
  "id",
  "_",
  ...GLOBALS,
];

export class RoutingNames implements NameResolver {
  private readonly found = new Map<string, ImportedName>();
  private readonly taken = new Set(RESERVED);

  constructor(
    private readonly protocol: Protocol,
    readonly context: OutputContext,
  ) {}

  get imports(): readonly ImportedName[] {
    return [...this.found.values()];
  }

  readonly declared = (file: string, name: string): string => this.import(importFrom(file, name, this.context));

  /** Prints a type such as `Parameters<Leader["vote"]>[0]`. */
  readonly payloadType = (handler: Handler): string => {
    const all = this.parameterTypes(handler.role, messageOf(handler));
    const listed = handler.payload?.parameters?.map((name, i) => `${name}: ${all}[${String(i)}]`);
    return listed === undefined ? `${all}[0]` : `{ ${listed.join("; ")} }`;
  };

  private parameterTypes(roleName: string, message: string): string {
    const role = findRole(this.protocol, roleName);
    if (role === undefined) throw new Error(`There is no role ${roleName}.`);
    const imported = originalRole(role, this.context);
    const parameters = this.context.sources.classOf(role).typeParameters?.map(() => "never");
    const typeArguments = parameters === undefined ? "" : `<${parameters.join(", ")}>`;
    return `Parameters<${this.import({ ...imported, typeOnly: true })}${typeArguments}[${JSON.stringify(message)}]>`;
  }

  /** Records that the table uses one of the runtime's types. */
  readonly runtimeType = (name: "KeyValue" | "Bound"): string => {
    this.found.set(name, { specifier: "riven/runtime", name, local: name, typeOnly: true });
    return name;
  };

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
    return freshName(`${local}From${pascalCase(posix.parse(specifier).name)}`, this.taken);
  }
}
