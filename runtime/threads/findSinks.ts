/** Finds the application's copies of a service's sinks, which receive the calls that the threads make on theirs. */
import { dirname, resolve } from "node:path";
import { ambient } from "../../decorators/ambient.ts";
import type { RoleClass } from "../../decorators/binding.ts";
import { moduleOfRole } from "../../decorators/markers.ts";
import type { PlainSink } from "../../decorators/plainService.ts";
import { pathOfModule } from "../system/requireCurrent.ts";

/** @throws Error for one that its module does not export, and that the toolchain hides. */
export function findSink({ name, file, value, beside, site }: PlainSink<unknown>, role: RoleClass): unknown {
  if (beside === undefined) return value;
  // A bundle has only one module, but its plugin has recorded the variables of each.
  const [variable = "", ...members] = name.split(".");
  const scope = ambient.modules?.scopes.get(beside as object)?.find((candidate) => candidate.has(variable));
  const recorded = members.reduce(
    (owner, key): unknown => Reflect.get(Object(owner) as object, key),
    scope?.get(variable),
  );
  const stem = resolve(dirname(pathOfModule(moduleOfRole(role))), site?.module ?? "");
  const created = ambient.sinks?.filter(({ module }) => pathOfModule(module).replace(/\.\w+$/, "") === stem);
  const found = recorded ?? created?.[site?.index ?? 0]?.sink.deref();
  if (found !== undefined) return found;
  throw new Error(`The threads of ${role.name} cannot pass their calls to the sink ${name}. Export it from ${file}.`);
}
