/**
 * Analyses a component with stages as if it were the whole role. Opaque code makes the analysis of a role assume that any
 * field may change, but encapsulation.ts has shown that it cannot reach those of the component.
 */
import { cached } from "../../model/lookUp.ts";
import { memberOfField, type Encapsulation, type Field, type Role } from "../../model/protocol.ts";
import { contains } from "../../model/span.ts";
import type { OpenProject } from "../project/project.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";
import { analyseClasses, type ProjectAnalysis } from "./analyseRoles.ts";
import { encapsulationsOf } from "./encapsulation.ts";

export interface AnalysedAlone {
  readonly encapsulation: Encapsulation;
  readonly analysis: ProjectAnalysis;
}

const analyses = new WeakMap<OpenProject, Map<string, readonly AnalysedAlone[]>>();

export function analyseEncapsulated(open: OpenProject, role: DecoratedClass): readonly AnalysedAlone[] {
  const known = analyses.get(open) ?? new Map<string, readonly AnalysedAlone[]>();
  analyses.set(open, known);
  return cached(known, role.name, () => {
    const all = encapsulationsOf(open, role);
    const stageComponents = all.map(({ component }) => component);
    return all
      .filter(({ encapsulation }) => encapsulation.leak === undefined)
      .map(({ component: { methods }, encapsulation, omitted: absent }) => ({
        encapsulation,
        analysis: analyseClasses(open, [{ ...role, methods, stageComponents, absent }]),
      }));
  });
}

/** Lists the analyses that {@link analyseEncapsulated} has made of a project. */
export function encapsulatedAnalyses(open: OpenProject): readonly ProjectAnalysis[] {
  return [...(analyses.get(open)?.values() ?? [])].flat().map(({ analysis }) => analysis);
}

/** Replaces what the analysis of the whole role says about each component by what the component's own analysis says. */
export function withEncapsulated(
  whole: Role,
  components: readonly { readonly encapsulation: Encapsulation; readonly role: Role }[],
): Role {
  if (components.length === 0) return whole;
  const fields = components.flatMap(({ encapsulation, role }) =>
    role.fields.filter(({ name }) => !isOmitted(encapsulation, role, memberOfField(name))),
  );
  // A field is state if any component changes it.
  const known = new Map(
    fields.toSorted((a, b) => Number(isState(a)) - Number(isState(b))).map((own) => [own.name, own]),
  );
  const members = new Set([...known.keys()].map(memberOfField));
  const ofComponents = components.flatMap(({ encapsulation, role }) =>
    role.opaque.filter(({ span }) => !encapsulation.omitted.some((omitted) => contains(omitted, span))),
  );
  const handlers = whole.handlers.flatMap((handler) => {
    const method = handler.variant?.message ?? handler.name;
    const own = components
      .flatMap(({ role }) => role.handlers)
      .filter((other) => other.body !== undefined && (other.variant?.message ?? other.name) === method);
    if (own.length > 0) return own;
    const { body } = handler;
    return [{ ...handler, body: body && { ...body, opaque: [...whole.opaque, ...body.opaque] } }];
  });
  const keyProperties = Object.assign(
    {},
    whole.keyProperties,
    ...components.map(({ role }) => role.keyProperties),
  ) as NonNullable<Role["keyProperties"]>;
  const observesRestart = [whole, ...components.map(({ role }) => role)].find(
    (role) => role.observesRestart,
  )?.observesRestart;
  return {
    ...whole,
    fields: [...whole.fields.filter(({ name }) => !members.has(memberOfField(name))), ...known.values()],
    handlers: [...new Set(handlers)],
    opaque: ofComponents,
    ...(Object.keys(keyProperties).length > 0 && { keyProperties }),
    ...(observesRestart && { observesRestart }),
  };
}

function isOmitted({ omitted }: Encapsulation, { fields }: Role, member: string): boolean {
  const field = fields.find(({ name }) => name === member);
  return field === undefined || omitted.some((span) => contains(span, field.span));
}

function isState({ is }: Field): boolean {
  return is.kind === "state";
}
