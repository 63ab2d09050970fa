import type { BuiltSources, ProtocolSchema } from "../../decorators/schema.ts";
import type { OpenProject } from "../frontend/project/project.ts";
import { analyseProject } from "../frontend/read/analyseRoles.ts";
import { isRewritten, withoutFronts, type Component, type Rewrite } from "../model/component.ts";
import { classRoles, findRole, type Protocol, type Role } from "../model/protocol.ts";
import type { ProvedService } from "../model/serviceVerdict.ts";
import { emitComponent } from "./component/emitComponent.ts";
import type { EmittedFile } from "./text/emittedFile.ts";
import { assertListed, emitConstants } from "./emitConstants.ts";
import { emitHosted } from "./emitHosted.ts";
import type { FoundLinks } from "./hostedLinks.ts";
import { emitIndex } from "./emitIndex.ts";
import { emitRouting } from "./routing/emitRouting.ts";
import { keyCodeOf } from "./routing/keyCode.ts";
import { emitSchema } from "./emitSchema.ts";
import { emitEach, throwAll } from "./emissionError.ts";
import { emitServices, hiddenFromApplication, unprotectedFromApplication } from "./emitServices.ts";
import { classesOf } from "../frontend/read/classesOf.ts";
import { readServiceConstants } from "../frontend/schema/serviceConstants.ts";
import { chooseInputClasses } from "./inputClasses.ts";
import { outputClasses } from "./outputClasses.ts";
import type { ViaPackage } from "./packageImports.ts";
import { assertClassIsHidden, assertKnownBases, assertSameFields } from "./component/ownClass.ts";
import { selectCode } from "./component/selectCode.ts";
import { ModuleGraph } from "./source/moduleGraph.ts";
import { ProgramSources } from "./source/sources.ts";
import { importEnding, type ImportEnding } from "./text/specifiers.ts";
import { emitFront } from "./emitFront.ts";
import { encapsulatedAnalyses } from "../frontend/read/analyseEncapsulated.ts";

/**
 * Emits a rewritten protocol as TypeScript: a class and a source map for every component of each rewritten role,
 * `routing.ts` and `index.ts`. The output is deterministic.
 *
 * @param open The project from which `protocol` was read.
 * @param options.folder The output folder, relative to the project root, with forward slashes.
 * @param options.ending The extension of relative imports, if the protocol has none to imitate. The default is `.ts`.
 * @param options.viaPackage Redirects imports that would reach into another package by a relative path.
 * @param options.messages A digest of all message types, which both ends of a connection compare.
 * @param options.checksOwnership If false, the routing table omits what each component may touch.
 * @param options.isProven False for a forced rewrite, whose components may differ from their role.
 * @param options.schema Written to `schema.ts` and exported from `index.ts`.
 * @param options.builtFrom Written to `schema.ts`.
 * @param options.plain Written to `service.ts`.
 * @param options.hosted Written to `service.ts` and `hosted.ts`.
 * @throws EmissionError when the source prevents emission, for example because a role is not exported.
 */
export function emitComponents(
  open: OpenProject,
  protocol: Protocol,
  rewrite: Rewrite,
  options: {
    readonly folder: string;
    readonly ending?: ImportEnding;
    readonly messages?: string;
    readonly checksOwnership?: boolean;
    readonly isProven?: boolean;
    readonly schema?: ProtocolSchema;
    readonly builtFrom?: BuiltSources | undefined;
    readonly viaPackage?: ViaPackage;
    readonly plain?: readonly ProvedService[];
    readonly hosted?: readonly FoundLinks[];
  },
): readonly EmittedFile[] {
  const folder = options.folder.replace(/\/+$/, "");
  const ending = importEnding(protocol, options.ending ?? ".ts");
  const { viaPackage = (name) => name, hosted = [] } = options;
  // Only the application needs to know the state in its copies.
  const ofThreads = hosted
    .filter(({ sinks, classes }) => sinks.length + classes.length > 0)
    .map(({ service, sinks, classes }) => ({ service, sinks, classes }));
  const sources = new ProgramSources(open);
  const classes = outputClasses(protocol, rewrite, folder, sources);
  const analysis = analyseProject(open);
  const context = { folder, ending, viaPackage, sources, loading: analysis.loading };
  const roleClasses = classRoles(protocol).map((role) => sources.classOf(role));
  const graph = new ModuleGraph(sources, roleClasses, analysis.loading);
  const selections = emitEach(withoutFronts(rewrite).roles, (rewritten) => {
    const role = findRole(protocol, rewritten.role);
    if (role === undefined || role.external || !isRewritten(rewritten)) return [];
    const identities = analysis.identitiesOf(sources.classOf(role));
    return emitEach(rewritten.components, (component) => {
      const selected = selectCode(role, rewritten, component, sources, identities);
      if (options.isProven !== false) {
        assertKnownBases({ role, component, selected, sources });
        assertSameFields({ role, component, selected, sources });
        assertClassIsHidden({ role, component, selected, sources }, rewritten);
      }
      return { role, component, identities, selected };
    });
  }).flat();
  const components = emitEach(selections, (selection) => emitComponent({ ...selection, ...context, graph, classes }));
  const fronts = rewrite.roles.flatMap((rewritten) => {
    const role = findRole(protocol, rewritten.role);
    const front = rewritten.components.find(({ ahead }) => ahead !== undefined);
    const output = classes.find((generated) => generated.role === role?.name && generated.component === front?.name);
    return role && front && output ? [emitFront(role, front, output, context)] : [];
  });
  // A role that is not rewritten has all of its fields.
  const membersOf = (role: Role, component: Component): ReadonlySet<string> =>
    selections.find((selection) => selection.component === component)?.selected.used ??
    new Set(role.fields.map(({ name }) => name));
  const readByPure = selections.flatMap(({ role }) => role.pureInputs ?? []).flatMap(({ compared }) => compared);
  const services = classRoles(protocol).filter(({ isService }) => isService);
  const ofServices = services
    .filter((service) => !selections.some(({ role }) => role.name === service.name))
    .map((service) => readServiceConstants(open, sources.classOf(service)));
  throwAll(ofServices.flatMap(({ unprotected }) => unprotected).map(unprotectedFromApplication));
  const readAsWritten = ofServices.flatMap(({ compared }) => compared);
  // Without a rewritten role, no proof relies on a constant. But a service runs on other threads than its application.
  const needsConstants = selections.length > 0 || services.length > 0;
  const ofStages = encapsulatedAnalyses(open).flatMap((own) => own.constants([]));
  const constants = needsConstants ? analysis.constants([...readByPure, ...readAsWritten], ofStages) : [];
  const unfrozen = classRoles(protocol).filter((role) => !needsConstants || isUnanalysed(role));
  assertListed(readByPure, constants, sources);
  const tables = [
    "routing",
    ...(options.schema === undefined ? [] : ["schema"]),
    ...(constants.length === 0 ? [] : ["constants"]),
    ...(ofThreads.length === 0 ? [] : ["hosted"]),
  ];
  const inputs = options.schema && chooseInputClasses(open, roleClasses, options.schema, sources);
  const hasServices = options.schema !== undefined && services.length > 0;
  const emitForServices = (): EmittedFile => {
    const errors = new Map([...classesOf(open)].filter(([name]) => options.schema?.errors?.includes(name)));
    const hidden = constants.filter((constant) => !constant.isExported && analysis.dependsOnApplication(constant));
    throwAll(hidden.map((constant) => hiddenFromApplication(constant, context)));
    const exported = constants.filter(({ isExported }) => isExported);
    const plain = { services: options.plain ?? [], root: open.root };
    return emitServices(protocol, { constants: exported, errors, inputs, plain, hosted }, context);
  };
  return [
    ...(hasServices ? [emitForServices()] : []),
    ...fronts,
    ...components.flatMap(({ files }) => files),
    ...(constants.length === 0 ? [] : [emitConstants(protocol, constants, components, context)]),
    ...(ofThreads.length === 0
      ? []
      : [emitHosted(protocol, { services: ofThreads, root: open.root }, components, context)]),
    emitRouting(protocol, rewrite, { ...options, ...context, keyCode: keyCodeOf(open, protocol) }, membersOf),
    ...(options.schema === undefined
      ? []
      : [emitSchema(protocol, options.schema, options.builtFrom, inputs?.loaded, context)]),
    emitIndex(protocol, rewrite, classes, { ...context, tables, unfrozen }),
  ].sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** No proof relies on such a role, so a package's decorator or a mixin may change its methods. */
function isUnanalysed({ opaque, isSkipped }: Role): boolean {
  return opaque.length > 0 || isSkipped === true;
}
