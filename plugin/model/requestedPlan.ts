/**
 * A plan as the author wrote it, with source spans. Its names have not been resolved yet. For example,
 * `{ main: { by: "id", into: 3 } }` has one `RequestedComponent`, whose key is the column `id` for every handler.
 */
import type { Predictor } from "./predictor.ts";
import type { Handler } from "./protocol.ts";
import type { Span } from "./span.ts";
import type { Term } from "./term.ts";
import type { UnorderedMessages } from "./unorderedMessages.ts";

/** Several segments form a tuple. */
export type RequestedKey = readonly RequestedKeySegment[];

/** A column, the sender, or a function of columns, the sender and constants. */
export type RequestedKeySegment = Extract<Term, { readonly kind: "payload" | "sender" | "pure" }>;

/** Parses a column path. `from.id` names the sender. */
export function requestedColumn(path: string): RequestedKeySegment {
  return path === "from.id" ? { kind: "sender" } : { kind: "payload", path: path.split(".") };
}

export interface RequestedMove {
  readonly text: string;
  readonly span: Span;
}

export interface RequestedComponent {
  readonly name: string;
  readonly nameSpan: Span;
  /** The object literal that describes the component. Undefined if the component is implicit. */
  readonly span?: Span | undefined;
  /** Undefined for the component that remains at the role's address. */
  readonly moves: readonly RequestedMove[] | undefined;
  /** The predictors of a front, which has no `moves` either. */
  readonly ahead?: readonly Predictor[] | undefined;
  readonly by:
    | { readonly kind: "everywhere"; readonly key: RequestedKey; readonly span: Span }
    | { readonly kind: "perHandler"; readonly keys: { readonly [handler: string]: RequestedKey }; readonly span: Span }
    | undefined;
  /** If set, the other components hold their outputs until this component has applied their forwards. */
  readonly hold?: Span | undefined;
  readonly into: { readonly partitions: number; readonly span: Span } | undefined;
  /** The handlers that may borrow, or are otherwise expected to pause all partitions. */
  readonly borrows?: readonly RequestedMove[] | undefined;
  /** The span of that list. */
  readonly borrowsSpan?: Span | undefined;
  /** The fields whose entries are isolated. They count for the whole role; see `Role.isolated`. */
  readonly isolated?: readonly RequestedMove[] | undefined;
  /** The span of `order: "any"`. */
  readonly order?: Span | undefined;
  /** The span of `restart: "alone"`. */
  readonly restart?: Span | undefined;
}

export interface RequestedPlan {
  readonly role: string;
  readonly span: Span;
  readonly components: readonly RequestedComponent[];
  /** The plan's file has the declaration {@link UNORDERED}. */
  readonly isUnordered?: true;
  /** The messages that the file names instead. All of its plans have the same. */
  readonly network?: RequestedNetwork;
  /** `@Service` implies the plan, which has no file. */
  readonly isService?: true;
}

export interface RequestedNetwork {
  readonly entries: readonly RequestedUnordered[];
  /** The list. */
  readonly span: Span;
}

export interface RequestedUnordered extends UnorderedMessages {
  readonly span: Span;
}

/** The statement by which an author says that no message needs an order. */
export const UNORDERED = 'export const network = "unordered";';

/** Tests whether `borrows` names a handler, or the method of which it is a variant. */
export function mayPause({ borrows }: Pick<RequestedComponent, "borrows">, { name, variant }: Handler): boolean {
  return (borrows ?? []).some(({ text }) => text === name || text === variant?.message);
}
