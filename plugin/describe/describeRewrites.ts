/** Describes the legal and the refused rewrites of each role as plain JSON, independently of any plan. */
import type { KeyOptions, RoleRewrites } from "../planner/inferRewrites.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { printPlace } from "../model/span.ts";

export type RewriteOptions = {
  readonly role: string;
  /** Groups of handlers that share state. Each can become a component, unless it is the only group. */
  readonly groups: readonly {
    readonly handlers: readonly string[];
    readonly fields: readonly string[];
    readonly rule: string | null;
    readonly keys: RoutingOptions;
    /** The reasons why the group's handlers cannot be decoupled from each other. */
    readonly inseparable: readonly Refusal[];
  }[];
  /** Handlers that share state with others, but can still become a component by exchanging forwards with them. */
  readonly handlers: readonly {
    readonly name: string;
    /** Other handlers that would run a fragment in the new component. */
    readonly split: readonly string[];
    /** Fields that remain behind, and whose updates the new component would forward back. */
    readonly returned: readonly string[];
    readonly rule: string;
  }[];
  /** Sets of handlers that can become a component together, although they share state with others. */
  readonly sets: readonly { readonly handlers: readonly string[]; readonly rule: string }[];
  /** Sends, each with the rule that lets it move out of its handler or the reasons why it cannot. */
  readonly sends: readonly {
    readonly name: string;
    readonly rule: string | null;
    readonly refused: readonly Refusal[];
  }[];
  /** Fields, each with the rule that lets it move to its own component or the reasons why it cannot. */
  readonly fields: readonly {
    readonly name: string;
    /** Handlers that would run a fragment in the new component. */
    readonly split: readonly string[];
    readonly rule: string | null;
    readonly refused: readonly Refusal[];
  }[];
  /** The routing keys for partitioning the whole role. */
  readonly keys: RoutingOptions;
};

export type RoutingOptions = {
  readonly legal: readonly {
    readonly by: string;
    readonly rule: string;
    /** True for the key that the compiler chooses when the plan names none. */
    readonly chosen: boolean;
    readonly replicatedFields: readonly string[];
    /** Handlers that every partition would run, in an order that a coordinator decides. */
    readonly replicatedHandlers: readonly string[];
  }[];
  readonly refused: readonly { readonly by: string; readonly why: readonly Refusal[] }[];
};

export type Refusal = {
  readonly code: string;
  readonly message: string;
  readonly place: string;
  readonly scenario: readonly string[];
  readonly help: string | null;
};

export function describeRewrites(
  exploration: readonly RoleRewrites[],
  name: (file: string) => string,
): readonly RewriteOptions[] {
  const refusals = (diagnostics: readonly Diagnostic[]): readonly Refusal[] => refusalsOf(diagnostics, name);
  const keys = ({ legal, refused }: KeyOptions): RoutingOptions => ({
    legal: legal.map(({ by, proof, replication, chosen }) => ({
      by,
      rule: proof.rule,
      chosen,
      replicatedFields: replication?.fields ?? [],
      replicatedHandlers: Object.keys(replication?.handlers ?? {}),
    })),
    refused: refused.map((option) => ({ by: option.by, why: refusals(option.refusals) })),
  });
  return exploration.map((role) => ({
    role: role.role,
    groups: role.groups.map((group) => ({
      handlers: group.handlers,
      fields: group.fields,
      rule: group.proof?.rule ?? null,
      keys: keys(group.keys),
      inseparable: refusals(group.singleMoves.flatMap((option) => option.refusals)),
    })),
    handlers: role.handlers.map(({ handler, split, returned, proof }) => ({
      name: handler,
      split,
      returned,
      rule: proof.rule,
    })),
    sets: role.sets.map(({ handlers, proof }) => ({ handlers, rule: proof.rule })),
    sends: role.sends.map((send) => ({
      name: send.name,
      rule: send.proof?.rule ?? null,
      refused: refusals(send.refusals),
    })),
    fields: role.fields.map((option) => ({
      name: option.field,
      split: option.split,
      rule: option.proof?.rule ?? null,
      refused: refusals(option.refusals),
    })),
    keys: keys(role.keys),
  }));
}

/** Converts diagnostics to JSON. `name` maps a file path to the name that users see. */
export function refusalsOf(diagnostics: readonly Diagnostic[], name: (file: string) => string): readonly Refusal[] {
  return diagnostics.map(({ code, message, span, scenario, help }) => ({
    code,
    message,
    place: printPlace({ ...span, file: name(span.file) }),
    scenario,
    help: help ?? null,
  }));
}
