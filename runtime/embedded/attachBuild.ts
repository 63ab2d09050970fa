/** Receives from a bundler's plugin what a bundle cannot find on disk. */
import type { RoleClass } from "../../decorators/binding.ts";
import type { PlainService } from "../../decorators/plainService.ts";
import type { RewrittenSystem } from "../system/system.ts";

/**
 * The default export of `rewritten/service.ts`: what the application's thread needs in order to call the services of a
 * folder. It imports no component, and so needs no loader. Its constants are the exported ones.
 */
export interface BuiltServices extends Omit<RewrittenSystem, "components" | "unfrozenRoles"> {
  readonly hasJournals?: boolean;
  /** The services that run plain on threads, by name. One that no cluster can run is absent from all other members. */
  readonly plain?: { readonly [service: string]: PlainService };
}

export interface AttachedBuild {
  readonly services?: BuiltServices;
  /** The program of the workers, compressed with gzip, in Base64. */
  readonly program?: string | undefined;
}

export const attachedBuilds = new WeakMap<RoleClass, AttachedBuild>();

/**
 * Associates the roles of a protocol with their build. Only the code that `riven/unplugin` generates calls this.
 *
 * @example
 * attachBuild([Visits], { services, program: "H4sIAAAA…" });
 */
export function attachBuild(roles: readonly RoleClass[], build: AttachedBuild): void {
  for (const role of roles) attachedBuilds.set(role, build);
}
