/**
 * Gathers the source text of a role. When the role inherits members from other files, the text is the concatenation of
 * those files and its own, base classes first, and all offsets refer to that concatenation.
 */
import { posix } from "node:path";
import type { RewrittenRole } from "../../model/component.ts";
import type { ModuleDeclaration, ModuleSource, Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { EmissionError } from "../emissionError.ts";
import type { Origin } from "../text/pieceWriter.ts";
import { readSourceText, type SourceText } from "../text/sourceText.ts";

export interface RoleText {
  readonly role: Role;
  readonly rewritten: RewrittenRole;
  /** Holds the top-level declarations of all the files. */
  readonly module: ModuleSource;
  readonly source: SourceText;
  readonly origins: readonly Origin[];
}

/** @throws EmissionError when inherited code uses a name that has a different meaning in the role's file. */
export function gatherRoleText(
  role: Role,
  rewritten: RewrittenRole,
  modules: readonly ModuleSource[],
): RoleText | undefined {
  const named = new Set([role.file, ...role.members.map(({ span }) => span.file)]);
  // Members are listed from the subclass to its bases.
  const files = [...named].reverse().flatMap((file) => modules.find((module) => module.file === file) ?? []);
  const own = modules.find(({ file }) => file === role.file);
  if (own === undefined || files.length < named.size) return undefined;
  let start = 0;
  const origins = files.map(({ file, text }) => {
    const origin = { file, start, end: start + text.length };
    start = origin.end + 1;
    return origin;
  });
  const text = files.map((module) => module.text).join("\n");
  const source = readSourceText(text);
  if (files.length === 1) return { role, rewritten, module: own, source, origins };
  const shift = shiftBy(new Map(origins.map((origin) => [origin.file, origin.start])));
  const declarations = joinDeclarations(
    role,
    own,
    files.filter((module) => module !== own),
  );
  return {
    role: shift(role),
    rewritten: shift(rewritten),
    module: { file: own.file, text, declarations: shift(declarations) },
    source,
    origins,
  };
}

/** Returns a function that deep-copies plain data and shifts every span by the offset of its file. */
function shiftBy(offsets: ReadonlyMap<string, number>): <T>(value: T) => T {
  const copies = new Map<object, unknown>();
  const copy = (value: unknown): unknown => {
    if (typeof value !== "object" || value === null) return value;
    const known = copies.get(value);
    if (known !== undefined) return known;
    const made = Array.isArray(value)
      ? value.map(copy)
      : Object.fromEntries(Object.entries(value).map(([key, classMember]) => [key, copy(classMember)]));
    const moved = isSpan(value) ? { ...value, ...moveSpan(value, offsets.get(value.file) ?? 0) } : made;
    copies.set(value, moved);
    return moved;
  };
  return <T>(value: T) => copy(value) as T; // the copy has the shape of the original
}

function isSpan(value: object): value is Span {
  return "file" in value && "start" in value && "endColumn" in value;
}

function moveSpan({ start, end }: Span, by: number): Pick<Span, "start" | "end"> {
  return { start: start + by, end: end + by };
}

/**
 * Merges the declarations of all modules, starting with the role's own. An import that several modules share appears
 * once.
 */
function joinDeclarations(role: Role, own: ModuleSource, bases: readonly ModuleSource[]): readonly ModuleDeclaration[] {
  let joined: readonly ModuleDeclaration[] = own.declarations;
  for (const base of bases) {
    const inherited = role.members.filter(({ span }) => span.file === base.file);
    const used = new Set(
      [...inherited, ...base.declarations].flatMap((one) => ("names" in one ? one.names : one.uses)),
    );
    const added: ModuleDeclaration[] = [];
    for (const declaration of base.declarations) {
      const namesakes = joined.filter(({ name }) => name === declaration.name);
      const same = namesakes.find((namesake) => targetOf(namesake) === targetOf(declaration));
      if (namesakes.length === 0) added.push(declaration);
      else if (same === undefined && used.has(declaration.name)) throw ambiguous(role, declaration);
      else if (same?.imported?.typeOnly === true && declaration.imported?.typeOnly !== true) {
        joined = joined.map((namesake) => (namesake === same ? declaration : namesake));
      }
    }
    joined = [...joined, ...added];
  }
  return joined;
}

function ambiguous({ name, file }: Role, declaration: ModuleDeclaration): EmissionError {
  const { span } = declaration;
  return new EmissionError(`\`${declaration.name}\` has different meanings in \`${name}\` and its base class`, span, {
    label: `\`${declaration.name}\` means something else in ${file}`,
    help: "rename one of the two declarations, because a component combines both classes in one file.",
  });
}

/** Returns a string that identifies the declaration to which a name resolves. */
function targetOf({ name, span, imported, exported }: ModuleDeclaration): string {
  if (imported === undefined) return exported ? `${withoutEnding(span.file)}#${name}` : `only in ${span.file}#${name}`;
  const isRelative = imported.module.startsWith(".");
  const module = isRelative
    ? withoutEnding(posix.join(posix.dirname(span.file), imported.module))
    : `package ${imported.module}`;
  return `${module}#${imported.name}`;
}

function withoutEnding(file: string): string {
  return file.replace(/\.[cm]?[jt]s$/, "");
}
