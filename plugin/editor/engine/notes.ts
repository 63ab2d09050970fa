/** Code lenses and inlay hints. */
import { join } from "node:path";
import { readPrediction } from "../../describe/prediction.ts";
import type { Component } from "../../model/component.ts";
import type { Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import type { CompileResult } from "../../pipeline.ts";
import type { KeyOptions, RoleRewrites } from "../../planner/inferRewrites.ts";
import { ownComponentOf } from "./ownComponent.ts";

export interface Note {
  /** The span of the name that the note annotates. */
  readonly span: Span;
  readonly text: string;
  /** A Markdown tooltip. May be empty. */
  readonly detail: string;
}

/** Returns lenses that list the possible rewrites of a file's roles and handlers, independently of any plan. */
export function lensesOf(
  { protocol }: CompileResult,
  file: string,
  explore: (role: Role) => RoleRewrites,
): readonly Note[] {
  return protocol.roles
    .filter((role) => !role.external && role.file === file)
    .flatMap((role) => {
      const rewrites = explore(role);
      const keys = printKeys(rewrites.keys);
      const notes = role.handlers.flatMap(({ name, nameSpan: span }): Note[] => {
        const own = ownComponentOf(rewrites, name);
        if (own.kind !== "legal" || span.file !== file) return [];
        const along = own.with.length === 0 ? "" : `, with ${own.with.join(", ")}`;
        return [{ span, text: `can move to a separate component${along}: ${own.rule}`, detail: own.statement }];
      });
      return [...(keys === undefined ? [] : [{ span: role.nameSpan, text: keys, detail: "" }]), ...notes];
    });
}

/** Returns lenses for the bottleneck and the next change that `riven plan` found, while the protocol is unchanged. */
export function predictionLensesOf({ root, folder, protocol }: CompileResult, file: string): readonly Note[] {
  const prediction = readPrediction(
    folder,
    (path) => protocol.modules.find((one) => join(root, one.file) === path)?.text,
  );
  if (prediction === undefined) return [];
  const { best, budget, suggestions } = prediction;
  const busiest = best.components[best.bottleneck];
  const role = protocol.roles.find(({ name }) => name === busiest?.role);
  const handler = role?.handlers.find(({ name }) => name === busiest?.busiestHandler);
  const text = `bottleneck of the best plan for ${String(budget)} machines, which has a speedup of ${best.speedup.toFixed(1)}`;
  const changes = suggestions.flatMap(({ enables, blockers, speedup, fix }) =>
    blockers.map(({ span, message, help }, i): Note => {
      const part = blockers.length === 1 ? "" : ` (${String(i + 1)} of ${String(blockers.length)})`;
      const gain = `${fix === null ? "up to " : ""}${speedup.toFixed(1)}`;
      return {
        span,
        text: `next change${part}: this prevents ${enables.replaceAll("`", "")}, with a speedup of ${gain}`,
        detail: `${message}\n\n${help}`,
      };
    }),
  );
  const bottleneck = role === undefined ? [] : [{ span: (handler ?? role).nameSpan, text, detail: "" }];
  return [...bottleneck, ...changes].filter(({ span }) => span.file === file);
}

/** Formats the legal keys, for example `can be partitioned by id | by client, id`. */
function printKeys({ legal }: KeyOptions): string | undefined {
  if (legal.length === 0) return undefined;
  const chosenFirst = legal.toSorted((a, b) => Number(b.chosen) - Number(a.chosen));
  return `can be partitioned ${chosenFirst.map(({ by }) => `by ${by}`).join(" | ")}`;
}

/** Returns hints that name the planned component of each handler, for the roles that the plan changes. */
export function hintsOf({ protocol, rewrite }: CompileResult, file: string): readonly Note[] {
  return protocol.roles.flatMap((role) => {
    const components = rewrite.roles.find((one) => one.role === role.name)?.components ?? [];
    if (components.length < 2 && components.every(({ partitioning }) => partitioning === undefined)) return [];
    return role.handlers
      .filter(({ nameSpan }) => nameSpan.file === file)
      .flatMap(({ name, nameSpan: span }) => {
        const home = components.find(({ handlers }) => handlers.includes(name));
        if (home === undefined) return [];
        const parts = components.filter(({ forwards }) => forwards.some(({ handler }) => handler === name));
        const text = [home, ...parts.filter((part) => part !== home)].map(printComponent).join(" + ");
        const detail = [home, ...parts].flatMap(({ proofs }) =>
          proofs.map((proof) => `${proof.rule}: ${proof.statement}`),
        );
        return [{ span, text, detail: [...new Set(detail)].join("\n\n") }];
      });
  });
}

/** Formats a component, for example `collector × 3`. */
function printComponent({ name, partitioning }: Component): string {
  return partitioning === undefined || partitioning.partitions < 2
    ? name
    : `${name} × ${String(partitioning.partitions)}`;
}
