/**
 * Records the members that a role's classes have when the role has been defined. A rewritten system compares them before
 * it starts; see runtime/state/constants/roleParts.ts. This needs no loader.
 */
import { ambient } from "./ambient.ts";
import type { RoleClass } from "./binding.ts";
import { contentOf } from "./content.ts";
import { ancestorsOf, type Ancestor } from "./metadata.ts";

/** Lists a class and its prototype, with their names in the source. */
export function memberHoldersOf({
  owner,
  prototype,
}: Ancestor): readonly { readonly holder: object; readonly name: string }[] {
  const name = String(Reflect.get(owner, "name"));
  return [
    { holder: owner, name },
    { holder: prototype, name: `${name}.prototype` },
  ];
}

/** A base class keeps its earliest record, which another role or the loader may have taken. */
export function recordMembers(role: RoleClass): void {
  const recorded = (ambient.roleMembers ??= new WeakMap());
  for (const { holder } of ancestorsOf(role).flatMap(memberHoldersOf))
    if (!recorded.has(holder)) recorded.set(holder, ambient.modules?.loaded.get(holder) ?? contentOf(holder));
}
