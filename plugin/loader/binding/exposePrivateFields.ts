/** Lets the runtime reach the `#` fields of a plain service, which must check their keys. The fields stay native. */
import { PRIVATE_FIELDS } from "../../../decorators/ambient.ts";
import type { Edits } from "./edits.ts";
import { startOf, type Path } from "./syntax.ts";

export function exposePrivateFields(edits: Edits): (path: Path) => void {
  return ({ node }) => {
    if (node.type !== "ClassBody") return;
    const accessors = node.body.flatMap((member) => {
      if (member.type !== "ClassPrivateProperty" || member.static) return [];
      const name = `#${member.key.id.name}`;
      return `${JSON.stringify(name)}: [(o) => o.${name}, (o, v) => { o.${name} = v; }]`;
    });
    const key = `globalThis.Symbol.for(${JSON.stringify(PRIVATE_FIELDS.description)})`;
    if (accessors.length > 0) edits.insert(startOf(node) + 1, ` static { this[${key}] = { ${accessors.join()} }; }`);
  };
}
