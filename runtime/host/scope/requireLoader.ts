/**
 * Refuses a role whose code needs Riven's loader, and has not passed through it. The loader replaces promises and timers
 * by those of the host, and the role's schema names the declarations that use them.
 *
 * Runs without the loader:
 *
 *     @Ask() get(m: { key: string }) { return this.values.get(m.key); }
 *
 * Refused without it, because the code after a native `await` would run outside any activation:
 *
 *     @Ask() async get(m: { key: string }) { return await this.store.get(m); }
 */
import { ambient, type BoundDeclaration, type BoundModuleRecord } from "../../../decorators/ambient.ts";
import type { RoleClass } from "../../../decorators/binding.ts";
import type { RoleSchema } from "../../../decorators/schema.ts";
import { clone, plainView } from "../../state/plainView.ts";

/**
 * Checks a class before it is constructed.
 *
 * @throws Error when the class, or a declaration that it uses, needs a loader and was loaded without one.
 */
export function requireLoader(role: string, target: RoleClass, schema: RoleSchema | undefined): void {
  Object.assign(ambient, { plainView, clone });
  const { needsLoader = false, boundDeclarations = [] } = schema ?? {};
  if (!needsLoader && boundDeclarations.length === 0) return;
  if (ambient.isLoaded !== true) {
    const construct =
      boundDeclarations.length > 0 ? "promises or timers" : "promises, timers or functions such as structuredClone";
    throw new Error(
      `${role} uses ${construct}, but its module was loaded without Riven's loader. Start the program with ` +
        "node --import riven/register, or load it through the riven command, riven/transformer or riven/unplugin.",
    );
  }
  const modules = ambient.boundModules ?? [];
  const missed = boundDeclarations.find((declaration) => !modules.some((module) => declares(module, declaration)));
  if (missed !== undefined) throw missedByLoader(role, describeDeclaration(missed));
  // The module of a component holds copies of the helpers that the author's module does not export.
  if (ambient.boundClasses?.has(target) !== true) throw missedByLoader(role, `the class ${target.name}`);
}

function declares(record: BoundModuleRecord, declaration: BoundDeclaration): boolean {
  if (declaration.package !== undefined && declaration.package !== record.package) return false;
  const isSameModule = record.module === declaration.module;
  if (declaration.name === undefined) return isSameModule;
  if (isSameModule && record.names.includes(declaration.name)) return true;
  // A bundler renames the second `save` of a bundle to `save2` or `save$1`.
  const isNamed = (name: string): boolean => [name, name.replace(/\$?\d+$/, "")].includes(declaration.name ?? "");
  return record.isCompiled && record.names.some(isNamed);
}

function describeDeclaration({ module, name = "code", package: itsPackage }: BoundDeclaration): string {
  return `${name} of the module ${module}${itsPackage === undefined ? "" : ` in the package ${itsPackage}`}`;
}

function missedByLoader(role: string, declaration: string): Error {
  return new Error(
    `${role} uses promises or timers in ${declaration}, which was loaded without Riven's loader. Run riven build, and let your bundler, ` +
      "riven/transformer or Jest process that module too, before it is minified. In esbuild, no other plugin may " +
      "load it. A package in node_modules must list riven among its peerDependencies.",
  );
}
