/**
 * Runs the frontend on source text. The mutation tests replace this module with recorded results, to avoid loading
 * TypeScript.
 */
import { openInMemory } from "./openInMemory.ts";
import { readPlans } from "../../plugin/frontend/read/readPlans.ts";
import { readProtocol } from "../../plugin/frontend/read/readProtocol.ts";
import { roleDeclarations } from "../../plugin/frontend/syntax/riven/roleDeclarations.ts";
import type { Protocol } from "../../plugin/model/protocol.ts";
import type { RequestedPlan } from "../../plugin/model/requestedPlan.ts";

const IMPORTS = `import { After, Durable, Every, Fifo, Invariant, On, OnRecover, OnStart, Role, journal, peer, peers, pure, self, timers, type Ref } from "riven";\n`;

export interface SourceModel {
  readonly protocol: Protocol;
  readonly plans: readonly RequestedPlan[];
}

/** Reads a protocol's classes, adding the imports from "riven". `plan` lists the elements of the plan file's array. */
export function readSource(source: string, plan?: string): SourceModel {
  const imported = [...source.matchAll(/export (?:abstract )?class (\w+)/g)].map(([, name]) => name).join(", ");
  const open = openInMemory({
    "protocol.ts": `${IMPORTS}${source}`,
    ...(plan === undefined
      ? {}
      : {
          "riven.plan.ts": `import { plan } from "riven";\nimport { ${imported} } from "./protocol.ts";\nexport default [${plan}];\n`,
        }),
  });
  const read = readPlans(open, roleDeclarations(open.sources));
  if (read.diagnostics.length > 0) throw new Error(read.diagnostics.map(({ message }) => message).join("\n"));
  return { protocol: readProtocol(open), plans: read.plans };
}
