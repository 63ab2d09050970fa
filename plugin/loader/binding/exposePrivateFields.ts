/** Lets the runtime reach the `#` fields of a plain service, which must check their keys. The fields stay as they are. */
import type { Class, Identifier } from "@babel/types";
import { PRIVATE_FIELDS } from "../../../decorators/ambient.ts";
import type { Edits } from "./edits.ts";
import { findPrivateMaps } from "./privateMaps.ts";
import type { WrittenName } from "./renamedVariables.ts";
import { startOf, type Path } from "./syntax.ts";

export function exposePrivateFields(
  paths: readonly Path[],
  edits: Edits,
  writtenName: WrittenName,
): (path: Path) => void {
  const maps = findPrivateMaps(paths);
  /** Only the use of such a variable in the author's code has a name in the source map. */
  const uses = Map.groupBy(
    paths.flatMap(({ node }) => (node.type === "Identifier" && maps.has(node.name) ? [node] : [])),
    ({ name }: Identifier) => name,
  );
  /** The variable for `#count` is `_count` under esbuild, and `_Counter_count` under TypeScript. */
  const fieldOf = (variable: string, owner: Class): string => {
    const written =
      uses
        .get(variable)
        ?.map(writtenName)
        .find((name) => name !== variable) ?? variable;
    return `#${written.replace(`_${owner.id?.name ?? ""}_`, "_").slice(1)}`;
  };
  return ({ node, parent }) => {
    if (node.type !== "ClassBody") return;
    const native = node.body.flatMap((member) => {
      if (member.type !== "ClassPrivateProperty" || member.static) return [];
      const name = `#${member.key.id.name}`;
      return `${JSON.stringify(name)}: [(o) => o.${name}, (o, v) => { o.${name} = v; }]`;
    });
    const lowered = [...maps].flatMap(([variable = "", owner]) => {
      if (owner === undefined || owner !== parent) return [];
      const name = JSON.stringify(fieldOf(variable, owner.node as Class));
      return `${name}: [(o) => ${variable}.get(o), (o, v) => { ${variable}.set(o, v); }]`;
    });
    const accessors = [...native, ...lowered];
    const key = `globalThis.Symbol.for(${JSON.stringify(PRIVATE_FIELDS.description)})`;
    if (accessors.length > 0) edits.insert(startOf(node) + 1, ` static { this[${key}] = { ${accessors.join()} }; }`);
  };
}
