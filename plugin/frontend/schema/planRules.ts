/** Derives the rules that the runtime enforces for the proofs of a plan, and for no other system. */
import type { Definitions, PlanRules, ProtocolSchema, Schema, ValuePath } from "../../../decorators/schema.ts";
import { alternativesOf } from "../../../decorators/schemaTests.ts";
import { findComparedValues } from "../../analysis/comparisons/comparedValues.ts";
import type { ValuePart } from "../../analysis/comparisons/traceValues.ts";
import type { Reliance } from "../../model/component.ts";
import type { Protocol } from "../../model/protocol.ts";
import { messageOf } from "../../model/variants.ts";
import { payloadFacts } from "./payloadFacts.ts";

/** @param schema That of the original. */
export function derivePlanRules(protocol: Protocol, schema: ProtocolSchema, reliance: Reliance): PlanRules {
  const added = Object.entries(payloadFacts(protocol, reliance))
    .map(([name, facts]) => [name, facts.filter((fact) => schema.payloads?.[name]?.includes(fact) !== true)] as const)
    .filter(([, facts]) => facts.length > 0);
  const compared = findComparedValues(protocol, reliance);
  const columns = compared.columns.flatMap(({ handler, ...part }) => {
    const payload = schema.roles[handler.role]?.handlers[messageOf(handler)]?.payload;
    const paths = payload === undefined ? [] : locateNumbers(payload, part, schema.definitions);
    return paths.map((path) => [`${handler.role}.${messageOf(handler)}`, path] as const);
  });
  const state = compared.state.map(({ role, path }) => [role, path] as const);
  return {
    ...(added.length > 0 && { payloads: Object.fromEntries(added) }),
    ...(columns.length > 0 && { comparedColumns: groupPaths(columns) }),
    ...(state.length > 0 && { comparedState: groupPaths(state) }),
  };
}

/** Sorts the paths under each name, and omits those that lie below another. */
function groupPaths(named: readonly (readonly [string, ValuePath])[]): Record<string, readonly ValuePath[]> {
  const names = [...new Set(named.map(([name]) => name))].sort();
  const groups = names.map((name) => {
    const paths = new Map(named.filter(([other]) => other === name).map(([, path]) => [JSON.stringify(path), path]));
    const isCovered = (path: ValuePath): boolean =>
      path.some((_, end) => paths.has(JSON.stringify(path.slice(0, end))));
    const sorted = [...paths].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, path]) => path);
    return [name, sorted.filter((path) => !isCovered(path))] as const;
  });
  return Object.fromEntries(groups);
}

const ALL_BELOW: readonly ValuePath[] = [[]];

/** Returns the paths to a part of a type, or none if it can hold neither a number nor a date. */
function locateNumbers(type: Schema, part: ValuePart, definitions: Definitions): readonly ValuePath[] {
  const [step, ...path] = part.path;
  const below = (inner: Schema, taken: ValuePath[number]): readonly ValuePath[] =>
    locateNumbers(inner, { ...part, path }, definitions).map((rest) => [taken, ...rest]);
  return alternativesOf(type, definitions).flatMap((schema): readonly ValuePath[] => {
    switch (schema.kind) {
      case "string":
      case "template":
      case "boolean":
      case "bigint":
      case "bigintLiteral":
      case "literal":
      case "null":
      case "undefined":
        return [];
      case "number":
      case "date":
        return step === undefined ? ALL_BELOW : [];
      case "object": {
        if (typeof step !== "string") break;
        const property = schema.properties.find(({ name }) => name === step)?.schema;
        return below(property ?? schema.index?.value ?? { kind: "unknown" }, step);
      }
      case "array":
        if (step === "length") return [];
        if (step === undefined) break;
        return below(schema.element, typeof step === "string" ? step : { each: "value" });
      case "tuple":
      case "set":
      case "map":
      case "typedArray":
        if (step === "length" || step === "size") return [];
        break;
      case "unknown":
      case "opaque":
      case "lattice":
      case "reference":
      case "union":
        return ALL_BELOW;
    }
    // The value is a container, and its parts are not told apart.
    return step !== undefined || part.isDeep ? ALL_BELOW : [];
  });
}
