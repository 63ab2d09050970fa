/**
 * Everything that the page, the SVG and the Mermaid text show of a protocol, as plain JSON; `riven viz --json` prints it.
 * The page is made of it in a browser, so nothing here may need Node.
 */
import type { HandlerDescription, PlannedComponent, Refusal } from "../../../plugin/internal.ts";
import type { Recording } from "../run/recording.ts";

export interface Picture {
  readonly name: string;
  /** As the user named it, relative to the working directory. */
  readonly folder: string;
  readonly roles: readonly RolePicture[];
  readonly cards: readonly Card[];
  readonly messages: readonly Message[];
  readonly steps: readonly Step[];
  /** Errors that keep the plan from being carried out; `riven check` has more to say of them. */
  readonly problems: readonly Refusal[];
  /** A simulated run, when one was asked for. */
  readonly run: Recording | null;
}

export interface RolePicture {
  readonly name: string;
  readonly external: boolean;
  readonly place: string;
  readonly fields: readonly FieldPicture[];
  readonly handlers: readonly HandlerPicture[];
}

export interface FieldPicture {
  readonly name: string;
  readonly type: string;
  /** Handlers change it. What none changes is configuration. */
  readonly mutable: boolean;
  readonly durable: boolean;
  /** The cards where it is changed; several when all have a copy. */
  readonly cards: readonly string[];
  /** What becomes of it when its component is partitioned: each partition has its own entries, or the same copy. */
  readonly spread: "entries" | "copies" | null;
}

export interface HandlerPicture extends HandlerDescription {
  /** Where its messages enter after the rewrite. */
  readonly card: string;
  readonly code: Code | null;
  /** Lines of that code that run elsewhere after the rewrite. */
  readonly moved: readonly { readonly card: string; readonly from: number; readonly to: number }[];
}

/** Lines of a source file. */
export interface Code {
  readonly file: string;
  /** Of the first line; from 1. */
  readonly line: number;
  readonly text: string;
}

/** A process of a role after the rewrite, or several that share its work. Before it, all cards of a role are one. */
export interface Card {
  /** `Leader.collector` */
  readonly id: string;
  readonly role: string;
  readonly component: string;
  /** Runs nothing of the author's: the runtime provides it. */
  readonly provided: boolean;
  readonly partitions: number;
  /** The rule that let it become a component of its own, and the one that let it be partitioned. */
  readonly decoupledBy: string | null;
  readonly partitionedBy: string | null;
  readonly proofs: PlannedComponent["proofs"];
  readonly rows: readonly CardRow[];
}

/** Something that runs there. */
export interface CardRow {
  readonly name: string;
  /** The handler of the author's that it is, or is a part of. */
  readonly handler: string;
  /** `part` is what a rewrite took out of the handler, so before it there is no such thing. */
  readonly kind: "message" | "timer" | "part";
  /** What decides which partition runs it; null where there is one, or where all do. */
  readonly key: string | null;
  /** Every partition runs it, in the order that a coordinator decides. */
  readonly together: boolean;
  /** As Riven has written it. */
  readonly code: Code | null;
}

/** A message from one card to another, before the rewrite, after it, or both. */
export interface Message {
  readonly name: string;
  readonly from: string;
  readonly to: string;
  readonly when: "before" | "after" | "both";
  /** `internal`: between parts of one node; it exists because of the rewrite. */
  readonly kind: "message" | "internal";
  /** The handlers that send it, and the one that it is for, as `Role.handler`. */
  readonly senders: readonly string[];
  readonly receiver: string;
  /** What it is routed by after the rewrite. */
  readonly key: string | null;
  /** What the channel of an internal one promises. */
  readonly channel: string | null;
}

/** A rewrite that was done, could be done, or was refused. */
export interface Step {
  readonly role: string;
  readonly verdict: "done" | "possible" | "refused";
  /** `decouple`: something gets a component of its own. `partition`: a component is spread. */
  readonly kind: "decouple" | "partition";
  /** What it is about, in a few words. */
  readonly title: string;
  /** The rule that proves it, and why it does. */
  readonly rule: string | null;
  readonly statement: string | null;
  /** What to look at for more. */
  readonly about: { readonly kind: "card" | "handler" | "field"; readonly id: string } | null;
  /** Why it was refused. */
  readonly reasons: readonly Refusal[];
}
