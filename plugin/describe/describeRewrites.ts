/** What could be rewritten, plan or no plan, and what could not and why, as plain JSON. */
import type { KeyOptions, RoleRewrites } from "../planner/inferRewrites.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { printPlace } from "../model/span.ts";

export type RewriteOptions = {
  readonly role: string;
  /** Handlers that share state, and can be a component of their own. One entry: there is nothing to take apart. */
  readonly groups: readonly {
    readonly handlers: readonly string[];
    readonly fields: readonly string[];
    readonly rule: string | null;
    readonly keys: RoutingOptions;
    /** Why its handlers cannot be told apart from each other. */
    readonly inseparable: readonly Refusal[];
  }[];
  /** Handlers that share state with others, and can be a component of their own by forwarding what concerns the rest. */
  readonly handlers: readonly {
    readonly name: string;
    /** Handlers of which a part would go there. */
    readonly split: readonly string[];
    /** The state that what it does to goes back. */
    readonly returned: readonly string[];
    readonly rule: string;
  }[];
  /** Sends that can leave their handler by a rule, or cannot. */
  readonly sends: readonly {
    readonly name: string;
    readonly rule: string | null;
    readonly refused: readonly Refusal[];
  }[];
  /** State that can, or cannot, go to a component of its own with what is done to it. */
  readonly fields: readonly {
    readonly name: string;
    /** Handlers of which a part would go there. */
    readonly split: readonly string[];
    readonly rule: string | null;
    readonly refused: readonly Refusal[];
  }[];
  /** Of the role as a whole. */
  readonly keys: RoutingOptions;
};

export type RoutingOptions = {
  readonly legal: readonly {
    readonly by: string;
    readonly rule: string;
    /** It is taken when a plan names none. */
    readonly chosen: boolean;
    /** Fields of which every partition would have a copy. */
    readonly replicatedFields: readonly string[];
    /** What every partition would run, in the order that a coordinator decides. */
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

/** Why something is not legal. */
export function refusalsOf(diagnostics: readonly Diagnostic[], name: (file: string) => string): readonly Refusal[] {
  return diagnostics.map(({ code, message, span, scenario, help }) => ({
    code,
    message,
    place: printPlace({ ...span, file: name(span.file) }),
    scenario,
    help: help ?? null,
  }));
}
