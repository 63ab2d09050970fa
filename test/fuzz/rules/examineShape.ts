/** Turns a shape into a program, and verifies the rewrite with generated clients and faults if the rules accept it. */
import { openInMemory } from "../../support/openInMemory.ts";
import { verifyGenerated } from "../../support/generatedClients.ts";
import type { Shape } from "./shapes.ts";
import { compileGenerated } from "../compileGenerated.ts";

/** @param choose Returns the index of one of `count` alternatives. */
export function expand(
  { declarations = "", members, plan }: Shape,
  choose: (count: number) => number,
): { readonly [path: string]: string } {
  const chosen = new Map<string, number>();
  const fill = (text: string): string =>
    text.replaceAll(/«(\d:)?([^»]*)»/g, (_, group: string | undefined, choices: string) => {
      const alternatives = choices.split("¦");
      const index = chosen.get(group ?? "") ?? choose(alternatives.length);
      if (group !== undefined) chosen.set(group, index);
      return alternatives[index] ?? "";
    });
  return {
    "protocol.ts": `import { Ask, Determines, Durable, Every, Fifo, On, OnRecover, peers, pure, quorum, Role, type Ref } from "riven";${fill(declarations)}
@Role({ external: true }) export abstract class Client {
  abstract told(m: { id: string; value: number }): void;
  abstract listed(m: { rows: { id: string; value: number }[] }): void;
}
@Role() export class Node {
      private readonly clients = peers(() => Client);${fill(members)}
}`,
    "riven.plan.ts": `import { plan } from "riven";\nimport * as protocol from "./protocol.ts";\nexport default plan(protocol.Node, ${fill(plan)});`,
  };
}

export type Examined =
  | { readonly kind: "refused" }
  | { readonly kind: "verified"; readonly rules: readonly string[]; readonly runs: number }
  | { readonly kind: "failed"; readonly why: string };

/** @param budget The number of simulated steps. */
export async function examineProgram(
  name: string,
  files: ReturnType<typeof expand>,
  budget: number,
): Promise<Examined> {
  const result = compileGenerated(openInMemory(files));
  const errors = result.diagnostics.filter(({ severity }) => severity === "error");
  const broken = errors.find(({ code }) => code.startsWith("RVN43"));
  if (broken !== undefined) return { kind: "failed", why: broken.message };
  if (errors.length > 0) return { kind: "refused" };
  const { counterexample, brokenOutput, runs } = await verifyGenerated(
    { name, files },
    { ...result, schema: result.schema, errors },
    budget,
  );
  const failure = counterexample?.problem ?? brokenOutput;
  if (failure !== undefined) return { kind: "failed", why: JSON.stringify(failure) };
  const proofs = result.rewrite.roles.flatMap(({ components }) => components).flatMap((component) => component.proofs);
  return { kind: "verified", rules: [...new Set(proofs.map(({ rule }) => rule))], runs };
}
