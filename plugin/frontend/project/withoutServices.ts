import { cached } from "../../model/lookUp.ts";
import { analysedRoles } from "../syntax/riven/roleDeclarations.ts";
import type { OpenProject } from "./project.ts";

/** The analysis is cached by a project's identity, so equal requests must get one project. */
const derived = new WeakMap<OpenProject, Map<string, OpenProject>>();

/** Derives a project in which some services are ordinary classes, and whose sources are those of the others. */
export function withoutServices(open: OpenProject, services: readonly { readonly name: string }[]): OpenProject {
  if (services.length === 0) return open;
  const names = [...(open.omitted ?? []), ...services.map(({ name }) => name)].sort();
  const known = cached(derived, open, () => new Map<string, OpenProject>());
  return cached(known, names.join(), () => leaveOut(open, new Set(names)));
}

function leaveOut(open: OpenProject, omitted: ReadonlySet<string>): OpenProject {
  // An editor's cached readings are those of all roles together.
  const { cache: _cache, ...uncached } = open;
  return {
    ...uncached,
    omitted,
    sources: open.sources.filter((source) => analysedRoles({ sources: [source], omitted }).length > 0),
    withTexts: (texts) => leaveOut(open.withTexts(texts), omitted),
  };
}
