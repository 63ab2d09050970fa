/** Code lenses and inlay hints. */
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
