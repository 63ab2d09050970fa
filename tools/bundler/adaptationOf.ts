/**
 * Modules that make systems: the `run.ts` of a protocol, and those that import its roles. In these, `system` adds the rewrite.
 *
 * The module of the roles cannot bring the rewrite along. The components import it, and would be evaluated before it; and what is
 * proven is proven of all roles of a protocol together, which only a system can be held against.
 */
import { dirname } from "node:path";
import MagicString from "magic-string";
import type { ProtocolSchema } from "../../decorators/schema.ts";
import { findProtocol } from "../../plugin/editor/index.ts";
import {
  findImport,
  findModule,
  type NamedImport,
  outputIndex,
  PLAN_FILE,
  readImportedFiles,
  relativePath,
  schemaOfFolder,
} from "../../plugin/internal.ts";
import {
  adaptSystem,
  describesSystem,
  withMap,
  withoutOwnLoad,
  type AdaptedModule,
  type RivenOptions,
} from "./adaptModule.ts";
import type { BuiltProtocol } from "./builtProtocols.ts";

/** The modules that may have to be adapted. */
export const TYPESCRIPT = /\.([cm]?ts|tsx)$/;

/** What is to be done with a module that makes systems. */
export interface Adaptation {
  /** Absolute paths of the protocols that have to be built for it. */
  readonly folders: readonly string[];
  /** Absolute paths of the protocols that run as written. The module gets only their schemas. */
  readonly asWritten: readonly string[];
  readonly adapt: (built: readonly BuiltProtocol[]) => AdaptedModule;
}

/** Undefined for a module that makes no system of a protocol. */
export function adaptationOf(text: string, file: string, { rewrite = true }: RivenOptions): Adaptation | undefined {
  if (rewrite && describesSystem(file)) {
    return {
      folders: [dirname(file)],
      asWritten: [],
      // An import of what could not be written would be one more error, beside those that say why.
      adapt: ([built]) => adaptSystem(text, file, { rewrite: built?.isWritten ?? false }),
    };
  }
  const imported = TYPESCRIPT.test(file) ? findImport(text, file, "system", "riven/runtime") : undefined;
  const files = imported === undefined ? [] : [...readImportedFiles(file).keys()];
  const reached = [...new Set(files.flatMap((one) => findProtocol(one, new Map()) ?? []))];
  if (imported === undefined || reached.length === 0) {
    const adapt = (): AdaptedModule => adaptSystem(text, file, { rewrite: false });
    return describesSystem(file) ? { folders: [], asWritten: [], adapt } : undefined;
  }
  const folders = reached.filter((folder) => rewrite && hasPlan(folder));
  // Beside another protocol, the roles that this module declares are usually test doubles, not a protocol of their own.
  const own = reached.length > 1 ? findProtocol(file, new Map()) : undefined;
  const asWritten = reached.filter((folder) => !folders.includes(folder) && (folder !== own || hasPlan(folder)));
  const adapt = (built: readonly BuiltProtocol[]): AdaptedModule =>
    addRewrites(
      text,
      file,
      imported,
      built,
      asWritten.flatMap((folder) => schemaOfFolder(folder) ?? []),
    );
  return { folders, asWritten, adapt };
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
): AdaptedModule {
  const imports: string[] = [];
  const importAll = (module: string): string => {
    const name = `rivenModule${String(imports.length)}`;
    imports.push(`import * as ${name} from ${JSON.stringify(`./${relativePath(dirname(file), module)}`)};`);
    return name;
  };
  // The components of a role that is declared in this very module would need it before it is there.
  const usable = built.filter(({ roles, isWritten }) => isWritten && roles.every((role) => role.file !== file));
  const protocols = usable.map(({ folder, roles }) => {
    const classes = roles.map(({ name, file: module }) => `${name}: ${importAll(module)}.${name}`);
    return `{ roles: { ${classes.join(", ")} }, rewritten: ${importAll(outputIndex(folder))}.default }`;
  });
  const code = withoutOwnLoad(new MagicString(text));
  if (protocols.length + schemas.length === 0) return withMap(code, file);
  code.update(imported.start, imported.end, "system as rivenSystem");
  code.appendLeft(imported.endOfStatement, `\n${imports.join("\n")}\n`);
  code.append(systemWithRewrite(imported.local, protocols, schemas));
  return withMap(code, file);
}

/** Compares classes, not names: one that extends a role has its name, and other code than what was rewritten. */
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
  const schema = schemas.find(({ roles }) => asWritten.roles.every(({ role }) => Object.hasOwn(roles, role.name)));
  return { schema, ...asWritten };
}
`;
}
