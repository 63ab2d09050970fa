/** A draft is a component under construction, while its plan is being applied. */
import { forwardName } from "../analysis/slicing/freshNames.ts";
import type { PlacedSlice } from "../analysis/slicing/projectComponent.ts";
import type { Forward, Proof, AwaitedEntry } from "../model/component.ts";
import { reservedNames, type Role } from "../model/protocol.ts";
import type { RequestedComponent } from "../model/requestedPlan.ts";
import type { HandlerSlice, OtherComponent } from "../rules/rule.ts";
import type { ResolvedComponent } from "./resolveMoves.ts";

export interface ComponentDraft {
  readonly name: string;
  /** True once the rules have decided the component's step. */
  readonly isDecided: boolean;
  /** True if the rules refused to move the component's state. Its partitioning is then not checked. */
  readonly isRefused: boolean;
  /** A proved split with fewer handlers, which cannot be partitioned either. Only refusals use it. */
  readonly narrowest?: { readonly draft: ComponentDraft; readonly forwards: readonly Forward[] } | undefined;
  readonly request: RequestedComponent | undefined;
  /** Handlers whose messages enter here. */
  readonly handlers: readonly string[];
  /** Slices that moved out of these handlers. */
  readonly left: readonly PlacedSlice[];
  /** Slices that moved into this component. */
  readonly forwarded: readonly HandlerSlice[];
  readonly parks: { readonly [handler: string]: AwaitedEntry };
  /** See `Component.awaits`. */
  readonly awaits?: string | undefined;
  readonly proofs: readonly Proof[];
}

/** Creates the draft of the main component, which has every handler that the plan does not move. */
export function stayingDraft(role: Role, components: readonly ResolvedComponent[]): ComponentDraft {
  const moved = new Set(
    components.flatMap(({ handlers, taken }) => [...handlers, ...taken].map(({ handler }) => handler)),
  );
  const request = components.find((component) => component.request.moves === undefined)?.request;
  const handlers = role.handlers.map(({ name }) => name).filter((name) => !moved.has(name));
  return draftOf(request?.name ?? "main", request, handlers, true);
}

/** Creates the draft of a new component, with the handlers that the plan names for it. */
export function movingDraft({ request, handlers }: ResolvedComponent): ComponentDraft {
  return draftOf(
    request.name,
    request,
    handlers.map(({ handler }) => handler),
    false,
  );
}

function draftOf(
  name: string,
  request: RequestedComponent | undefined,
  handlers: readonly string[],
  isDecided: boolean,
): ComponentDraft {
  return { name, request, handlers, left: [], forwarded: [], parks: {}, proofs: [], isDecided, isRefused: false };
}

/** Converts a draft to the form that the rules take. */
export function toOtherComponent(
  drafts: readonly ComponentDraft[],
  { name, handlers, left, forwarded }: ComponentDraft,
): OtherComponent {
  return {
    name,
    handlers,
    left,
    forwarded: forwarded.map(({ handler, slice, channel, from }) => ({
      name: handler,
      handler,
      slice,
      from: from ?? entryOf(drafts, handler),
      channel: channel ?? "once",
    })),
  };
}

/** Turns the slices of each draft into forwards, with names that are unique in the class. */
export function nameForwards(
  role: Role,
  drafts: readonly ComponentDraft[],
): readonly { readonly draft: ComponentDraft; readonly forwards: readonly Forward[] }[] {
  const taken = new Set(reservedNames(role));
  return drafts.map((draft) => ({
    draft,
    forwards: draft.forwarded.map(({ handler, slice, to: _to, ...delivery }): Forward => {
      const name = forwardName(role, handler, slice.effects, taken);
      taken.add(name);
      const { region, whole: _whole, encodingReads: _reads, ...carried } = slice;
      return { name, handler, from: entryOf(drafts, handler), region: region.span, ...carried, ...delivery };
    }),
  }));
}

function entryOf(drafts: readonly ComponentDraft[], handler: string): string {
  return drafts.find(({ handlers }) => handlers.includes(handler))?.name ?? "main";
}
