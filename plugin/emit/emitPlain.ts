/** Prints what the proofs of plain services tell the runtime, with a reference in place of each export's name. */
import { pathToFileURL } from "node:url";
import type { PlainService, TopLevel } from "../../decorators/plainService.ts";
import { freshName } from "../analysis/slicing/freshNames.ts";
import { cached } from "../model/lookUp.ts";
import type { ModuleExport } from "../model/plainVerdict.ts";
import { LINE_WIDTH } from "./text/emittedFile.ts";
import { printImports, type ImportedName } from "./text/imports.ts";
import { Expression, printJson } from "./text/json.ts";
import { printAccess, printPropertyName } from "./text/names.ts";

/** Imports an export, and returns its local name. */
type Refer = (value: ModuleExport, preferred: string) => string;

/** Prints the value of `BuiltServices.plain`, as a property that is indented once. */
export function printPlainServices(
  services: ReadonlyMap<string, PlainService<ModuleExport>>,
  refer: Refer,
  printKey: (name: string) => string,
): string {
  const linked = [...services].map(([name, service]) => [name, withReferences(name, service, refer)] as const);
  return printJson(Object.fromEntries(linked), "  ", LINE_WIDTH - "  plain: ,".length, printKey);
}

function withReferences(name: string, service: PlainService<ModuleExport>, refer: Refer): PlainService<Expression> {
  const link = (value: ModuleExport, preferred = localNameOf(value)): Expression =>
    new Expression(refer(value, preferred));
  const linkVariable = <T extends TopLevel<ModuleExport>>({ value, beside, ...rest }: T) => ({
    ...rest,
    ...(value && { value: link(value) }),
    ...(beside && { beside: link(beside) }),
  });
  const { records, keyImports, ...others } = service;
  const linked = Object.entries(keyImports ?? {}).map(([id, value]) => [id, link(value)] as const);
  return {
    ...others,
    ...(records && { records: { ...records, imported: records.imported.map((value) => link(value)) } }),
    ...(keyImports && { keyImports: Object.fromEntries(linked) }),
    role: link(service.role, name),
    constants: service.constants.map(linkVariable),
    sinks: service.sinks.map(linkVariable),
    classes: service.classes.map((value) => printClass(value, refer)),
  };
}

/** A named import would keep the module from loading if only the declarations of the package have that name. */
export function printClass(value: ModuleExport, refer: Refer): Expression {
  if (value.isConstant === true) return new Expression(`{ constant: ${refer(value, localNameOf(value))} }`);
  if (value.package === undefined) return new Expression(refer(value, localNameOf(value)));
  const words = value.package.match(/[a-z\d]+/gi) ?? [];
  const local = `errorsOf${words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join("")}`;
  return new Expression(`[${refer({ ...value, name: "*" }, local)}, ${JSON.stringify(value.name)}]`);
}

/** A module may export a value under any string. */
export function localNameOf({ name }: ModuleExport): string {
  return name !== "default" && printPropertyName(name) === name ? name : "imported";
}

/**
 * Prints JavaScript that stands for `rewritten/service.ts`, for one service. It imports the project's modules by their
 * absolute paths, so it may lie anywhere from where the packages resolve.
 *
 * @param name The name of the class, which differs from that of its export after `export default` or `as`.
 */
export function printPlainModule(
  service: PlainService<ModuleExport>,
  format: "module" | "commonjs",
  name = service.role.name,
): string {
  const imports = new Map<string, ImportedName>();
  const taken = new Set(["exports", "module", "require", "Object", "defaultOf"]);
  const refer: Refer = (value, preferred) => {
    const { path } = value;
    const ofProject = path !== undefined && format === "module" ? pathToFileURL(path).href : path;
    const specifier = value.package ?? ofProject ?? "";
    return cached(imports, JSON.stringify([specifier, value.name]), () => {
      const local = freshName(preferred, taken);
      taken.add(local);
      return { specifier, name: value.name, local, typeOnly: false };
    }).local;
  };
  const role = refer(service.role, name);
  const plain = printPlainServices(new Map([[name, service]]), refer, printPropertyName);
  const services = `{\n  roles: [${role}],\n  routing: { roles: {} },\n  plain: ${plain},\n}`;
  // The service's module comes first, because the order in which a cycle of imports runs depends on its entry.
  const ordered = [...imports.values()];
  if (format === "module")
    return `${ordered.map((imported) => printImports([imported])).join("")}\nexport default ${services};\n`;
  return [
    '"use strict";',
    'Object.defineProperty(exports, "__esModule", { value: true });',
    "const defaultOf = (loaded) => (loaded?.__esModule ? loaded.default : loaded);",
    ...ordered.map(printRequire),
    `exports.default = ${services};\n`,
  ].join("\n");
}

function printRequire({ specifier, name, local }: ImportedName): string {
  const loaded = `require(${JSON.stringify(specifier)})`;
  if (name === "*") return `const ${local} = ${loaded};`;
  return `const ${local} = ${name === "default" ? `defaultOf(${loaded})` : printAccess(loaded, name)};`;
}
