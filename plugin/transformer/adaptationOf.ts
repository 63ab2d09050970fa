/**
 * Attaches the rewrite in the modules that define systems: a protocol's `run.ts`, and modules that import its roles.
 *
 * The module that declares the roles cannot import the rewrite, because the components import that module and would be
 * evaluated before it. Also, a rewrite is valid only for the protocol's full set of roles, which only a system can be
 * checked against.
 */
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import MagicString from "magic-string";
import type { ProtocolSchema } from "../../decorators/schema.ts";
import { findProtocol } from "../editor/index.ts";
import {
  findImport,
  findModule,
  isGenerated,
  type NamedImport,
  outputIndex,
  PLAN_FILE,
  readImportedFiles,
  relativePath,
  schemaOfFolder,
} from "../internal.ts";
import { allowAbsentSources, markCurrent } from "../loader/markCurrent.ts";
import {
  adaptGenerated,
  adaptSystem,
  describesSystem,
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
  readonly adapt: (built: readonly BuiltProtocol[]) => AdaptedModule;
}

/** Returns the transformation of a module, or undefined if it needs none. */
export function adaptationOf(text: string, file: string, options: AdaptOptions): Adaptation | undefined {
  const { rewrite = true } = options;
  if (isGenerated(text)) return adaptationOfGenerated(text, file, options);
  if (rewrite && describesSystem(file)) {
    return {
      folders: [dirname(file)],
      asWritten: [],
      // After a failed build, importing the missing output would add a misleading error.
      adapt: ([built]) => adaptSystem(text, file, { ...options, rewrite: built?.isWritten ?? false }),
    };
  }
  const imported = TYPESCRIPT.test(file) ? findImport(text, file, "system", "riven/runtime") : undefined;
  const files = imported === undefined ? [] : [...readImportedFiles(file).keys()];
  const reached = [...new Set(files.flatMap((one) => findProtocol(one, new Map()) ?? []))];
  if (imported === undefined || reached.length === 0) return undefined;
  const folders = reached.filter((folder) => rewrite && hasPlan(folder));
  // If the module also imports another protocol, its own roles are usually test doubles rather than a protocol.
  const own = reached.length > 1 ? findProtocol(file, new Map()) : undefined;
  const asWritten = reached.filter((folder) => !folders.includes(folder) && (folder !== own || hasPlan(folder)));
  const adapt = (built: readonly BuiltProtocol[]): AdaptedModule =>
    addRewrites(
      text,
      file,
      imported,
      built,
      asWritten.flatMap((folder) => schemaOfFolder(folder) ?? []),
      options,
    );
  return { folders, asWritten, adapt };
}

/** An application may import `rewritten/index.ts` before any system, so that module starts a build too. */
function adaptationOfGenerated(
  text: string,
  file: string,
  { rewrite = true, importsJavaScript = false }: AdaptOptions,
): Adaptation {
  const mark = importsJavaScript ? allowAbsentSources : markCurrent;
  const folder = resolve(file, "../..");
  const builds = rewrite && resolve(file) === resolve(outputIndex(folder)) && !/[\\/]node_modules[\\/]/.test(file);
  return {
    folders: builds ? [folder] : [],
    asWritten: [],
    adapt: ([built]) => adaptGenerated(built?.isWritten === true ? mark(readFileSync(file, "utf8")) : text, file),
  };
}

function hasPlan(folder: string): boolean {
  return findModule(folder, PLAN_FILE) !== undefined;
}

function addRewrites(
  text: string,
  file: string,
  imported: NamedImport,
  built: readonly BuiltProtocol[],
  schemas: readonly ProtocolSchema[],
  options: AdaptOptions,
): AdaptedModule {
  const imports: string[] = [];
  const importAll = (module: string): string => {
    const name = `rivenModule${String(imports.length)}`;
    imports.push(printImport(`* as ${name}`, `./${relativePath(dirname(file), module)}`, options));
    return name;
  };
  // Skip protocols with a role declared in this module, because importing their components would form a cycle.
  const usable = built.filter(({ roles, isWritten }) => isWritten && roles.every((role) => role.file !== file));
  const protocols = usable.map(({ folder, roles }) => {
    const classes = roles.map(({ name, file: module }) => `${name}: ${importAll(module)}.${name}`);
    return `{ roles: { ${classes.join(", ")} }, rewritten: ${importAll(outputIndex(folder))}.default }`;
  });
  const code = new MagicString(text);
  if (protocols.length + schemas.length === 0) return withMap(code, file);
  code.update(imported.start, imported.end, "system as rivenSystem");
  code.appendLeft(imported.endOfStatement, `;${imports.join("")}`);
  code.append(systemWithRewrite(imported.local, protocols, schemas));
  return withMap(code, file);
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
