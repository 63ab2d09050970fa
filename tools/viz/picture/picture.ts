/**
 * The data behind the HTML, SVG and Mermaid output, as plain JSON. `riven viz --json` prints it. The page imports this
 * module in a browser, so it must not depend on Node.
 */
import type {
  HandlerDescription,
  PlannedComponent,
  PredictedPlan,
  Prediction,
  RefusalSummary,
} from "../../../plugin/internal.ts";
import type { Recording } from "../run/recording.ts";

export interface Picture {
  readonly name: string;
  /** Relative to the working directory. */
  readonly folder: string;
  readonly roles: readonly RolePicture[];
  readonly cards: readonly Card[];
  readonly messages: readonly Message[];
  readonly steps: readonly Step[];
  /** The errors that prevent the plan from being applied. */
  readonly problems: readonly Reason[];
  /** The simulated run, if one was requested. */
  readonly run: Recording | null;
  /** The latest result of `riven plan`, if the protocol has not changed since. */
  readonly forecast?: Forecast | undefined;
}

export interface Forecast extends Pick<Prediction, "curve" | "best"> {
  /** The prediction for the plan in the picture, or null if `riven plan` has not priced that plan. */
  readonly shown: PredictedPlan | null;
}

/** A diagnostic as the page shows it. */
export interface Reason extends RefusalSummary {
  /** Describes the code at `place`. */
  readonly label: string;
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
  /** False for configuration, which no handler writes. */
  readonly mutable: boolean;
  readonly durable: boolean;
  /** The cards that write the field. */
  readonly cards: readonly string[];
  /** How partitions hold the field: each has its own entries, or each has a replica. */
  readonly distribution: "partitioned" | "replicated" | null;
}

export interface HandlerPicture extends HandlerDescription {
  /** The card that receives the handler's messages after the rewrite. */
  readonly card: string;
  readonly code: Code | null;
  /** The line ranges that run in another component after the rewrite. */
  readonly moved: readonly { readonly card: string; readonly from: number; readonly to: number }[];
}

/** An excerpt of a source file. */
export interface Code {
  readonly file: string;
  /** The one-based number of the first line. */
  readonly line: number;
  readonly text: string;
}

/** A component of a rewritten role, with all its partitions. The original view merges the cards of a role into one. */
export interface Card {
  /** `Leader.collector` */
  readonly id: string;
  readonly role: string;
  readonly component: string;
  /** True for a coordinator, which the runtime provides and which runs no user code. */
  readonly provided: boolean;
  readonly partitions: number;
  /** The names of the rules that justify decoupling and partitioning the component. */
  readonly decoupledBy: string | null;
  readonly partitionedBy: string | null;
  readonly proofs: PlannedComponent["proofs"];
  readonly rows: readonly CardRow[];
}

/** A handler or fragment that runs in a component. */
export interface CardRow {
  readonly name: string;
  /** The source handler that the row is or belongs to. */
  readonly handler: string;
  /** A `fragment` is code that the rewrite extracted from a handler, so it exists only in the rewritten view. */
  readonly kind: "message" | "timer" | "fragment" | "stage";
  /** The partition key, or null if the component is not partitioned or the row is replicated. */
  readonly key: string | null;
  /** True if every partition runs the row, in the order that a coordinator decides. */
  readonly replicated: boolean;
  /** The generated code. */
  readonly code: Code | null;
}

/** A message from one card to another. */
export interface Message {
  readonly name: string;
  readonly from: string;
  readonly to: string;
  readonly when: "before" | "after" | "both";
  /** An `internal` message is one that the rewrite introduced between the components of one node. */
  readonly kind: "message" | "internal";
  /** Senders and the receiver have the form `Role.handler`. An external sender is just `Role`. */
  readonly senders: readonly string[];
  readonly receiver: string;
  /** The routing key after the rewrite. */
  readonly key: string | null;
  /** The delivery guarantee of an internal message. */
  readonly channel: string | null;
}

/** An applied, possible or refused rewrite. */
export interface Step {
  readonly role: string;
  readonly verdict: "done" | "possible" | "refused";
  readonly kind: "decouple" | "partition";
  readonly title: string;
  /** The rule that justifies the rewrite. `statement` explains why it applies. */
  readonly rule: string | null;
  readonly statement: string | null;
  /** The element that the step links to. */
  readonly about: { readonly kind: "card" | "handler" | "field"; readonly id: string } | null;
  /** The diagnostics of a refused rewrite. */
  readonly reasons: readonly Reason[];
}
