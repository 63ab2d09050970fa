/**
 * Attaches the rewrite in the modules that define systems or start threads: a protocol's `run.ts`, and modules that
 * import its roles.
 *
 * The module that declares the roles cannot import the rewrite, because the components import that module and would be
 * evaluated before it. Also, a rewrite is valid only for the protocol's full set of roles, which only a system can be
 * checked against.
 */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import MagicString from "magic-string";
import { digestOfText } from "../../decorators/manifest.ts";
import type { ProtocolSchema } from "../../decorators/schema.ts";
import { findProtocol } from "../editor/index.ts";
import {
  findImport,
  findModule,
  hasService,
  isGenerated,
  isNamed,
  type NamedImport,
  outputIndex,
  PLAN_FILE,
  readImportedFiles,
  relativePath,
} from "../internal.ts";
import {
  adaptGenerated,
  adaptSystem,
  printImport,
  withMap,
  type AdaptedModule,
  type AdaptOptions,
} from "./adaptModule.ts";
import type { BuiltProtocol } from "./builtProtocols.ts";

/** Matches the modules that may need adapting. */
export const TYPESCRIPT = /\.([cm]?ts|tsx)$/;

/** The transformation of a module that defines systems, or is generated. */
export interface Adaptation {
  /** Absolute paths of the protocols that must be built first. */
  readonly folders: readonly string[];
  /** Absolute paths of the protocols that run as written. The module gets only their schemas. */
  readonly asWritten: readonly string[];
  /** True if the module may start worker threads for the protocols in `folders`. */
  readonly startsThreads?: boolean;
  readonly adapt: (built: readonly BuiltProtocol[]) => AdaptedModule;
}

/** Returns the transformation of a module, or undefined if it needs none. */
export function adaptationOf(text: string, file: string, options: AdaptOptions): Adaptation | undefined {
  const { rewrite = true } = options;
  if (isGenerated(text)) return adaptationOfGenerated(text, file, options);
  if (rewrite && isNamed(basename(file), "run.ts") && hasPlan(dirname(file))) {
    return {
      folders: [dirname(file)],
      asWritten: [],
      // After a failed build, importing the missing output would add a misleading error.
      adapt: ([built]) => adaptSystem(text, file, { ...options, rewrite: built?.isWritten ?? false }),
    };
  }
  const importOf = (name: string): NamedImport | undefined =>
    TYPESCRIPT.test(file) ? findImport(text, file, name, "riven/runtime") : undefined;
  const system = importOf("system");
  const service = importOf("service");
  const start = /\bthreads\b/.test(text) ? importOf("start") : undefined;
  const imported = system ?? service ?? start;
  if (imported === undefined) return undefined;
  const files = [...readImportedFiles(file).keys()];
  const reached = [...new Set(files.flatMap((imported) => findProtocol(imported, new Map()) ?? []))];
  if (reached.length === 0) return undefined;
  // A service has no form as written.
  const folders = reached.filter((folder) => (rewrite && hasPlan(folder)) || hasService(folder));
  // If the module also imports another protocol, its own roles are usually test doubles rather than a protocol.
  const own = reached.length > 1 ? findProtocol(file, new Map()) : undefined;
  const asWritten = reached.filter((folder) => !folders.includes(folder) && (folder !== own || hasPlan(folder)));
  const startsThreads = service !== undefined || start !== undefined;
  const adapt = (built: readonly BuiltProtocol[]): AdaptedModule => {
    const code = new MagicString(text);
    const imports = new AddedImports(file, options);
    // Skip protocols with a role declared in this module, because importing their components would form a cycle.
    const usable = built.filter(({ roles, isWritten }) => isWritten && roles.every((role) => role.file !== file));
    if (system !== undefined) {
      const schemas = built.flatMap(({ schema }) => schema ?? []);
      addRewrites(code, system, usable, schemas, imports);
    }
    const attached = startsThreads && options.isBundled === true ? printAttachments(usable, imports) : "";
    const added = imports.print() + attached;
    if (added !== "") code.appendLeft(imported.endOfStatement, `;${added}`);
    return withMap(code, file);
  };
  return { folders, asWritten: system === undefined ? [] : asWritten, startsThreads, adapt };
}

/**
 * Prints the ending of a module that has just been built, so that the compiled program starts without its sources.
 *
 * @param table The constant with the member `sources`.
 */
function printChecked(table: string, importsJavaScript: boolean): string {
  // After an edit, plain `tsc --incremental` would replace the compiled protocol, and leave the compiled rewrite beside it.
  if (importsJavaScript) return `(${table}.sources as { mayBeAbsent?: boolean }).mayBeAbsent = true;\n`;
  return `(${table} as { sources?: unknown }).sources = undefined;\n`;
}

/** An application may import one of these modules before any system, so each starts a build too. */
function adaptationOfGenerated(
  text: string,
  file: string,
  { rewrite = true, importsJavaScript = false }: AdaptOptions,
): Adaptation {
  const endingOf = ({ roles }: BuiltProtocol): string => {
    if (isNamed(basename(file), "schema.ts")) return printChecked("schema", importsJavaScript);
    const hasNoSchema = roles.length === 0 && isNamed(basename(file), "service.ts");
    return hasNoSchema ? printChecked("services", importsJavaScript) : "";
  };
  const folder = resolve(file, "../..");
  const isEntry =
    resolve(file) === resolve(outputIndex(folder)) ||
    ["service.ts", "schema.ts"].some((name) => isNamed(basename(file), name));
  const builds = rewrite && isEntry && !/[\\/]node_modules[\\/]/.test(file);
  return {
    folders: builds ? [folder] : [],
    asWritten: [],
    adapt: ([built]) =>
      adaptGenerated(
        built?.isWritten === true && existsSync(file) ? readFileSync(file, "utf8") + endingOf(built) : text,
        file,
      ),
  };
}

function hasPlan(folder: string): boolean {
  return findModule(folder, PLAN_FILE) !== undefined;
}

/** The imports that an adaptation adds to a module. */
class AddedImports {
  readonly #statements: string[] = [];

  constructor(
    private readonly file: string,
    private readonly options: AdaptOptions,
  ) {}

  /** Imports the namespace of a module, and returns its name. */
  add(module: string): string {
    const name = `rivenModule${String(this.#statements.length)}`;
    this.#statements.push(printImport(`* as ${name}`, `./${relativePath(dirname(this.file), module)}`, this.options));
    return name;
  }

  print(): string {
    return this.#statements.join("");
  }
}

function addRewrites(
  code: MagicString,
  imported: NamedImport,
  built: readonly BuiltProtocol[],
  schemas: readonly ProtocolSchema[],
  imports: AddedImports,
): void {
  // A service that runs on threads only has no rewrite.
  const protocols = built
    .filter(({ roles }) => roles.length > 0)
    .map(({ folder, roles }) => {
      const classes = roles.map(({ name, file }) => `${name}: ${imports.add(file)}.${name}`);
      return `{ roles: { ${classes.join(", ")} }, rewritten: ${imports.add(outputIndex(folder))}.default }`;
    });
  if (protocols.length + schemas.length === 0) return;
  code.update(imported.start, imported.end, "system as rivenSystem");
  code.append(systemWithRewrite(imported.local, protocols, schemas));
}

/**
 * Returns the name of the function that supplies the program of a protocol's workers. The bundler's plugin appends it.
 *
 * @param plain The name of a plain service, which has a program of its own.
 */
export function programFunction({ folder, root }: BuiltProtocol, plain = ""): string {
  return `rivenProgram${digestOfText(relativePath(root, folder) + basename(root) + plain)}`;
}

export function servicesModule({ outputs }: BuiltProtocol): string | undefined {
  return outputs.find((path) => isNamed(basename(path), "service.ts"));
}

/** In a bundle, no class has a file of its own, beside which the runtime could find its build. */
function printAttachments(built: readonly BuiltProtocol[], imports: AddedImports): string {
  const calls = built.flatMap((protocol) => {
    const generated = servicesModule(protocol);
    const program = `program: ${programFunction(protocol)}()`;
    if (generated === undefined) {
      const roles = protocol.roles.map(({ name, file }) => `${imports.add(file)}.${name}`);
      return `rivenAttachBuild([${roles.join(", ")}], { ${program} });`;
    }
    const services = `${imports.add(generated)}.default`;
    const ofPlain = protocol.plain.map(
      ({ name }) =>
        `rivenAttachBuild([${services}.plain![${JSON.stringify(name)}]!.role as never], { services: ${services}, program: ${programFunction(protocol, name)}() });`,
    );
    // A later call replaces the program that an earlier one has attached.
    return [`rivenAttachBuild(${services}.roles ?? [], { services: ${services}, ${program} });`, ...ofPlain];
  });
  return calls.length === 0 ? "" : `import { attachBuild as rivenAttachBuild } from "riven/runtime";${calls.join("")}`;
}

/**
 * Generates a `system` wrapper that attaches the matching rewrite. It compares classes rather than names, because a
 * subclass of a role can have the same name but different code.
 */
function systemWithRewrite(name: string, protocols: readonly string[], schemas: readonly ProtocolSchema[]): string {
  return `
function ${name}(definition: ReturnType<typeof rivenSystem>): ReturnType<typeof rivenSystem> {
  const asWritten = rivenSystem(definition);
  for (const { roles, rewritten } of [${protocols.join(", ")}]) {
    const classes: readonly unknown[] = Object.values(roles);
    const own = asWritten.roles.filter(({ role }) => classes.includes(role)).length;
    if (own === 0) continue;
    if (own === classes.length && own === asWritten.roles.length) return { rewritten, ...asWritten };
    throw new Error(
      \`system "\${asWritten.name}": the rewrite is proven for \${Object.keys(roles).join(", ")} and no other classes. \` +
        "Give the system exactly these roles, or run it as written, with the option { rewrite: false }.",
    );
  }
  const schemas: readonly NonNullable<typeof asWritten.schema>[] = JSON.parse(${JSON.stringify(JSON.stringify(schemas))});
  const schema = schemas.find(({ roles }) => asWritten.roles.every(({ role }) => Object.keys(roles).includes(role.name)));
  return { schema, ...asWritten };
}
`;
}
