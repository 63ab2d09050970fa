/** The sequence diagram of a counterexample as plain data, independent of any renderer. */

/** The reason for highlighting a row. */
export type Mark =
  /** The first difference between the two runs. */
  | "difference"
  /** The activation lies on a cycle. */
  | "cycle"
  /** A crash or a lost message. */
  | "fault";

/** A node, or one instance of a rewritten node. */
export interface Lifeline {
  readonly node: string;
  /** For example `collector.1`. Undefined when the node has a single instance. */
  readonly instance: string | undefined;
  readonly external: boolean;
}

export interface Arrow {
  /** The indexes of the sender's lifeline and row. The row is undefined when the send is not in the diagram. */
  readonly lifeline: number;
  readonly row: number | undefined;
}

export interface Detail {
  readonly text: string;
  readonly mark: Mark | undefined;
}

/** An event on one lifeline. Rows are in time order. */
export interface Row {
  /** The activation's number, which is the same in both panels and for all of its fragments. */
  readonly number: number | undefined;
  /** The index of the lifeline. */
  readonly at: number;
  readonly arrow: Arrow | undefined;
  /** True if the message never arrives. Its arrow then ends before `at`. */
  readonly lost: boolean;
  /** The arrow's label: a handler name. */
  readonly name: string;
  /** A description of the event, including the payload. Renderers may truncate it. */
  readonly text: string;
  readonly mark: Mark | undefined;
  readonly details: readonly Detail[];
  /** The untruncated description with all accesses and sends, for tooltips. */
  readonly full: readonly string[];
}

/** The diagram of one run. */
export interface Panel {
  readonly heading: string;
  readonly lifelines: readonly Lifeline[];
  readonly rows: readonly Row[];
  /** The simulator step of each row. Absent in the original's panel. */
  readonly steps?: readonly number[];
  /** Notes below the last row. */
  readonly remarks: readonly Detail[];
}

export interface Diagram {
  readonly title: string;
  /** What the clients saw, and then the violation. */
  readonly summary: string;
  /** The numbers of the activations that explain the violation. */
  readonly relevant: readonly number[];
  readonly rewritten: Panel;
  /** Has no rows when the activation order has a cycle. Its remarks then explain each edge. */
  readonly original: Panel;
}
