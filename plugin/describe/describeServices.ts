import { list } from "../analysis/quote.ts";
import { rotates, type Rewrite } from "../model/component.ts";
import { findRole, type Protocol } from "../model/protocol.ts";
import { printKey } from "./describePlan.ts";

/** Returns one sentence for each service, with the key that partitions it: `Visits is partitioned by page.` */
export function describeServices(protocol: Protocol, { roles }: Rewrite): readonly string[] {
  const components = roles.flatMap((role) =>
    findRole(protocol, role.role)?.isService === true ? role.components : [],
  );
  return components.flatMap((component) => {
    const { computedAhead } = findRole(protocol, component.role) ?? {};
    if (computedAhead !== undefined) {
      const functions = new Set(computedAhead.flatMap((predictor) => predictor.functions));
      const predicted = functions.size === 0 ? "" : `, with predictors for ${list([...functions])}`;
      return [`${component.role} runs whole on one thread${predicted}.`];
    }
    const methodsByKey = Map.groupBy(Object.entries(component.partitioning?.keys ?? {}), ([method, key]) =>
      printKey(key, rotates(component, method)),
    );
    const keys = [...methodsByKey].map(([key, methods]) =>
      methodsByKey.size === 1 ? key : `${key} in ${list(methods.map(([method]) => method))}`,
    );
    return keys.length === 0 ? [] : [`${component.role} is partitioned by ${keys.join(", and by ")}.`];
  });
}
