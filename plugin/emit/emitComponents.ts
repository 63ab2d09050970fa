import type { ProtocolSchema } from "../../decorators/schema.ts";
import type { Component, Rewrite } from "../model/component.ts";
import { findRole, type Protocol, type Role } from "../model/protocol.ts";
import { readClassParts } from "./component/classParts.ts";
import { emitComponent } from "./component/emitComponent.ts";
import type { EmittedFile } from "./text/emittedFile.ts";
import { emitIndex } from "./emitIndex.ts";
import { emitRouting } from "./routing/emitRouting.ts";
import { emitSchema } from "./emitSchema.ts";
import { outputClasses } from "./outputClasses.ts";
import type { ViaPackage } from "./packageImports.ts";
import { selectCode } from "./component/selectCode.ts";
import { gatherRoleText } from "./component/roleText.ts";
import { importEnding, type ImportEnding } from "./text/specifiers.ts";

/**
 * Writes a rewritten protocol out as TypeScript: a class with its source map for every component of the roles that a
 * plan touches, `routing.ts` and `index.ts`. Equal input gives equal bytes.
 *
 * @param options.folder Where the files go, relative to the project's root, with forward slashes.
 * @param options.ending How relative imports end when the protocol has none to learn from; `.ts` unless said.
 * @param options.viaPackage Redirects imports that would reach into another package by a relative path.
 * @param options.messages Digest of the types of all messages, by which two ends of a connection know that they were built alike.
 * @param options.schema Written to `schema.ts`, and exported through `index.ts`.
 * @throws EmissionError when the author's text does not allow it: a role that is not exported, for instance.
 */
export function emitComponents(
  protocol: Protocol,
  rewrite: Rewrite,
  options: {
    readonly folder: string;
    readonly ending?: ImportEnding;
    readonly messages?: string;
    readonly schema?: ProtocolSchema;
    readonly viaPackage?: ViaPackage;
  },
): readonly EmittedFile[] {
  const folder = options.folder.replace(/\/+$/, "");
  const ending = importEnding(protocol, options.ending ?? ".ts");
  const { viaPackage = (name) => name } = options;
  const classes = outputClasses(protocol, rewrite, folder);
  const texts = new Map(
    rewrite.roles.flatMap((rewritten) => {
      const role = findRole(protocol, rewritten.role);
      if (role === undefined || !classes.some((output) => output.role === role.name)) return [];
      const text = gatherRoleText(role, rewritten, protocol.modules);
      return text === undefined ? [] : [[role.name, text] as const];
    }),
  );
  const files = [...texts.values()].flatMap((text) =>
    text.rewritten.components.flatMap((component) =>
      emitComponent({ protocol, ...text, folder, ending, viaPackage, component, classes }),
    ),
  );
  const membersOf = (role: Role, component: Component): ReadonlySet<string> => {
    const text = texts.get(role.name);
    const shifted = text?.rewritten.components.find(({ name }) => name === component.name);
    if (text === undefined || shifted === undefined) return new Set(role.fields.map(({ name }) => name)); // the author's own class
    const parts = readClassParts(text.role, text.module, text.source);
    return selectCode(text.role, text.rewritten, shifted, parts, text.source).needed;
  };
  return [
    ...files,
    emitRouting(protocol, rewrite, { folder, ending, viaPackage, messages: options.messages }, membersOf),
    ...(options.schema === undefined ? [] : [emitSchema(protocol, options.schema, folder)]),
    emitIndex(protocol, rewrite, classes, { folder, ending, hasSchema: options.schema !== undefined }),
  ].sort((a, b) => (a.path < b.path ? -1 : 1));
}
