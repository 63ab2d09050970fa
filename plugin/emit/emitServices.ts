import { ts } from "ts-morph";
import type { BuiltSources } from "../../decorators/schema.ts";
import type { Loading } from "../core/declarations.ts";
import { baseOf } from "../frontend/desugar/nodes.ts";
import type { UsedConstant } from "../frontend/read/readTopLevel.ts";
import { unwrapped } from "../frontend/syntax/references.ts";
import { relativePath } from "../frontend/syntax/source/relativePath.ts";
import type { ModuleExport } from "../model/plainVerdict.ts";
import type { Protocol } from "../model/protocol.ts";
import type { ProvedService } from "../model/serviceVerdict.ts";
import type { Unprotected } from "../frontend/schema/serviceConstants.ts";
import { EmissionError } from "./emissionError.ts";
import { printOriginals } from "./emitConstants.ts";
import { printHosted } from "./emitHosted.ts";
import { printPlainServices } from "./emitPlain.ts";
import type { FoundLinks } from "./hostedLinks.ts";
import { hasJournals } from "./listParts.ts";
import { exportedName, printInputClasses, type InputClasses } from "./inputClasses.ts";
import { filesOf, originalRole, outputExtension, type OutputContext } from "./outputClasses.ts";
import { isConstant } from "./source/exposure.ts";
import { LINE_WIDTH, printHeader, type EmittedFile } from "./text/emittedFile.ts";
import { printJson } from "./text/json.ts";
import { printTableKey } from "./text/names.ts";
import { specifierOf } from "./text/specifiers.ts";
import { ValueImports, type ImportContext } from "./valueImports.ts";

interface Content {
  /** The exported ones. */
  readonly constants: readonly UsedConstant[];
  /** The exported subclasses of `Error`, by name. */
  readonly errors: ReadonlyMap<string, ts.ClassDeclaration>;
  /** Present under `experimentalDecorators`. */
  readonly inputs: InputClasses | undefined;
  readonly plain: PlainContent;
  readonly hosted: readonly FoundLinks[];
}

export interface PlainContent {
  readonly services: readonly ProvedService[];
  /** The absolute path of the project's root. */
  readonly root: string;
}

const SUMMARY = [["What `service()` needs in order to call the partitions."]];

/**
 * Emits `service.ts`, which is what the application's thread loads of a folder with services; see `BuiltServices`. It
 * exempts no service from the freeze: the threads of an opaque one would miss a replaced method too.
 */
export function emitServices(
  protocol: Protocol,
  { constants, errors, inputs, plain, hosted }: Content,
  context: OutputContext & { readonly loading: Loading },
): EmittedFile {
  const { folder, sources } = context;
  const extension = outputExtension(protocol);
  const imports = new ValueImports("services", "BuiltServices", context);
  for (const name of ["routing", "schema"]) imports.add(`${folder}/${name}${extension}`, name);
  const services = protocol.roles
    .filter(({ isService }) => isService)
    .map((role) => ({
      local: imports.add(role.file, originalRole(role, context).name, role.name),
      depth: depthOfForeignBase(sources.classOf(role), context),
    }));
  const foreignBases = services
    .filter(({ depth }) => depth !== undefined)
    .map(({ local, depth }) => `{ role: ${local}, depth: ${String(depth)} }`);
  const errorEntries = [...errors].flatMap(([name, node]) => {
    const exported = exportedName(node, sources);
    const local = exported && imports.add(sources.pathOf(node.getSourceFile()), exported, name);
    if (local === undefined) return [];
    return [local === name ? name : `${printTableKey(name)}: ${local}`];
  });
  const constantEntries = printOriginals(constants, imports, context);
  const schema = inputs?.unloaded.length
    ? `schema: { ...schema, ${printInputClasses([...inputs.loaded, ...inputs.unloaded], imports, sources)} }`
    : "schema";
  const printed = printPlain(plain, imports, context);
  const body = [
    "const services: BuiltServices = {",
    `  roles: [${[...new Set([...services.map(({ local }) => local), ...printed.roles])].join(", ")}],`,
    ...(foreignBases.length === 0 ? [] : [`  foreignBases: [${foreignBases.join(", ")}],`]),
    ...(errorEntries.length === 0 ? [] : [`  errors: { ${errorEntries.join(", ")} },`]),
    ...(constantEntries.length === 0
      ? []
      : ["  constants: [", ...constantEntries.map((entry) => `    ${entry},`), "  ],"]),
    ...(hasJournals(protocol, sources) ? ["  hasJournals: true,"] : []),
    ...(hosted.length === 0
      ? []
      : [`  hosted: ${printHosted({ services: hosted, root: plain.root }, imports, [], "  ")},`]),
    "  routing,",
    `  ${schema},`,
    "  sources: schema.sources,",
    ...printed.properties,
    "};",
  ].join("\n");
  const header = printHeader(filesOf(protocol), SUMMARY);
  return {
    path: `${folder}/service${extension}`,
    text: `${header}${printed.loading}${imports.print()}\n${body}\n\nexport default services;\n`,
  };
}

/** Emits the `service.ts` of a folder whose services all run on threads only. No other module lies beside it. */
export function emitThreadsOnly(
  plain: PlainContent,
  sources: BuiltSources | undefined,
  context: ImportContext,
): EmittedFile {
  const files = filesOfServices(plain);
  const imports = new ValueImports("services", "BuiltServices", context);
  const { loading, roles, properties } = printPlain(plain, imports, context);
  const body = [
    "const services: BuiltServices = {",
    `  roles: [${roles.join(", ")}],`,
    "  routing: { roles: {} },",
    ...(sources === undefined ? [] : [`  sources: ${printJson(sources, "  ", LINE_WIDTH - "  sources: ,".length)},`]),
    ...properties,
    "};",
  ].join("\n");
  return {
    path: `${context.folder}/service${files.every((file) => file.endsWith(".mts")) ? ".mts" : ".ts"}`,
    text: `${printHeader(files.join(", "), SUMMARY)}${loading}${imports.print()}\n${body}\n\nexport default services;\n`,
  };
}

interface PrintedPlain {
  /** The statements that precede the imports. */
  readonly loading: string;
  readonly roles: readonly string[];
  readonly properties: readonly string[];
}

function printPlain(content: PlainContent, imports: ValueImports, { folder, ending }: ImportContext): PrintedPlain {
  const { services, root } = content;
  if (services.length === 0) return { loading: "", roles: [], properties: [] };
  const imported = new Set<string>();
  const refer = ({ name, path = "", package: specifier }: ModuleExport, preferred: string): string => {
    if (specifier !== undefined) return imports.addFromPackage(specifier, name, preferred);
    imported.add(relativePath(root, path));
    return imports.add(relativePath(root, path), name, preferred);
  };
  const roles = services.map(({ name, plain }) => refer(plain.role, name));
  const table = printPlainServices(new Map(services.map(({ name, plain }) => [name, plain])), refer, printTableKey);
  // A worker starts here, and the order in which a cycle of imports runs depends on the module that is imported first.
  const own = filesOfServices(content);
  const first = [...imported].every((file) => own.includes(file)) ? [] : own;
  return {
    loading: first.map((file) => `import ${JSON.stringify(specifierOf(file, folder, ending))};\n`).join(""),
    roles,
    properties: ["  // prettier-ignore", `  plain: ${table},`],
  };
}

function filesOfServices({ services }: PlainContent): readonly string[] {
  return [...new Set(services.map(({ span }) => span.file))].sort();
}

/**
 * Counts the project's classes below a base class from outside it: 1 for `class Sink extends Writable`. Returns
 * undefined if there is no such base, or if `extends Mixin(Base)` may hide further classes of the project.
 */
function depthOfForeignBase(service: ts.ClassDeclaration, { sources }: OutputContext): number | undefined {
  const chain = new Set<ts.Declaration>([service]);
  // The loop also visits the declarations that it adds.
  for (const declaration of chain) {
    const next = baseOrAliasOf(declaration);
    const symbol = next && sources.checker.getSymbolAtLocation(unwrapped(next));
    const base = symbol && sources.target(symbol).valueDeclaration;
    if (base === undefined) return undefined;
    if (base.getSourceFile().isDeclarationFile) return [...chain].filter(ts.isClassDeclaration).length;
    chain.add(base);
  }
  return undefined;
}

/** Returns what a class extends, or what `const Typed = EventEmitter as new () => Events` stands for. */
function baseOrAliasOf(declaration: ts.Declaration): ts.Expression | undefined {
  if (ts.isClassDeclaration(declaration)) return baseOf(declaration);
  return isConstant(declaration) && ts.isVariableDeclaration(declaration) ? declaration.initializer : undefined;
}

/**
 * The application has a copy of each constant, which a service compares with those of its threads. With
 * `const RATE = Number(process.env.RATE)`, they differ if `dotenv.config()` runs after the import.
 */
export function hiddenFromApplication(
  { path, symbol, statement }: UsedConstant,
  { sources }: OutputContext,
): EmissionError {
  const name = path.join(".");
  const span = sources.spanOf(symbol.valueDeclaration ?? statement);
  return new EmissionError(`the service cannot check that its threads have the application's \`${name}\``, span, {
    label: "the environment or the application may decide this value, and it is not exported",
    help: `export \`${name}\`, so that the service can compare it when it starts.`,
  });
}

export function unprotectedFromApplication({ name, span }: Unprotected): EmissionError {
  return new EmissionError(`the service would not see the application's changes to \`${name}\``, span, {
    label: "each thread has its own, and Riven cannot freeze it",
    help: "create it in a field of the service, or let only the service's class name it. Wrap a logger in `sink`, and a function that only reads it in `pure`.",
  });
}
