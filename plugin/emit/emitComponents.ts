import type { ProtocolSchema } from "../../decorators/schema.ts";
import type { Component, Rewrite } from "../model/component.ts";
import { findRole, type Protocol, type Role } from "../model/protocol.ts";
import { readClassLayout } from "./component/classLayout.ts";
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
 * Emits a rewritten protocol as TypeScript: a class and a source map for every component of each rewritten role,
 * `routing.ts` and `index.ts`. The output is deterministic.
 *
 * @param options.folder The output folder, relative to the project root, with forward slashes.
 * @param options.ending The extension of relative imports, if the protocol has none to imitate. The default is `.ts`.
 * @param options.viaPackage Redirects imports that would reach into another package by a relative path.
 * @param options.messages A digest of all message types, which both ends of a connection compare.
 * @param options.checksOwnership If false, the routing table omits what each component may touch.
 * @param options.schema Written to `schema.ts` and exported from `index.ts`.
 * @throws EmissionError when the source prevents emission, for example because a role is not exported.
 */
export function emitComponents(
  protocol: Protocol,
  rewrite: Rewrite,
  options: {
    readonly folder: string;
    readonly ending?: ImportEnding;
    readonly messages?: string;
    readonly checksOwnership?: boolean;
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
    if (text === undefined || shifted === undefined) return new Set(role.fields.map(({ name }) => name)); // the role is not rewritten
    const layout = readClassLayout(text.role, text.module, text.source);
    return selectCode(text.role, text.rewritten, shifted, layout, text.source).needed;
  };
  return [
    ...files,
    emitRouting(protocol, rewrite, { ...options, folder, ending, viaPackage }, membersOf),
    ...(options.schema === undefined ? [] : [emitSchema(protocol, options.schema, folder)]),
    emitIndex(protocol, rewrite, classes, { folder, ending, hasSchema: options.schema !== undefined }),
  ].sort((a, b) => (a.path < b.path ? -1 : 1));
}
