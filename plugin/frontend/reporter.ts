import { Node } from "ts-morph";
import type { Code } from "../diagnostics/catalog.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import type { Provenance } from "../model/provenance.ts";
import { type Span, isSameSpan } from "../model/span.ts";
import { spanOf } from "./syntax/source/spanOf.ts";

/** The optional details of a diagnostic. */
export interface ReportDetails {
  readonly label?: string;
  readonly path?: Provenance;
  readonly related?: readonly { readonly message: string; readonly at: Node | Span }[];
  readonly scenario?: readonly string[];
  readonly help?: string;
  readonly fixes?: readonly Fix[];
}

/** Reports a diagnostic at a node or span. */
export type Report = (code: Code, message: string, location: Node | Span, more?: ReportDetails) => void;

/** Collects the diagnostics of one project, dropping duplicates with the same code and span. */
export class Reporter {
  readonly diagnostics: Diagnostic[] = [];
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
  }

  readonly report: Report = (code, message, location, more = {}) => {
    const locate = (at: Node | Span): Span => (Node.isNode(at) ? spanOf(at, this.#root) : at);
    const span = locate(location);
    if (this.diagnostics.some((other) => other.code === code && isSameSpan(other.span, span))) return;
    const { related = [], scenario = NOTES[code] ?? [], ...rest } = more;
    const locations = related.map(({ message: text, at }) => ({ message: text, span: locate(at) }));
    this.diagnostics.push(createDiagnostic(code, message, span, { ...rest, scenario, related: locations }));
  };
}

/** Words a TypeScript error for RVN100. A text that is too long for the headline becomes a note. */
export function describeTypeError(text: string): { readonly message: string; readonly scenario: readonly string[] } {
  const line = text.replace(/\s+/g, " ");
  const message = `TypeScript: ${line.replace(/\.$/, "")}`;
  return message.length <= 100
    ? { message, scenario: [] }
    : { message: "TypeScript reports an error", scenario: [line] };
}

/** The failure that each code prevents, for reports that give no scenario of their own. */
const NOTES: Partial<Record<Code, readonly string[]>> = {
  RVN101: ["another message could be handled in between and see a partial update."],
  RVN102: ["the same message in the same state could give a different result, so runs cannot be replayed."],
  RVN103: ["a replay would repeat the I/O, and it could reveal state that a crash then loses."],
  RVN105: ["two nodes that handle the same messages could reach different states."],
  RVN106: ["nodes in one process would share the state, and nodes in different processes would not."],
  RVN108: ["nodes in one process would share the variable, and nodes in different processes would not."],
  RVN109: ["the runtime and its log know each field by its name alone."],
  RVN110: ["the call would throw, because only handlers receive messages."],
  RVN111: ["a write from outside a handler would bypass the runtime and any rewrite."],
  RVN121: ["payloads are encoded and decoded on every transport, and only plain data is certain to survive that."],
  RVN122: ["no rewrite or log sees changes to it, so it must be volatile, in a role with at most a front."],
  RVN125: ["a `Ref` cannot be restored, and two `Ref`s to the same node would count as different keys."],
  RVN126: ["equal objects from two messages are different keys, so lookups miss and duplicates count twice."],
  RVN128: ["the analysis would miss the state that this code uses and the messages that it sends."],
  RVN132: ["if the last message arrives twice, the handler sends its messages twice."],
  RVN133: ["messages are addressed by role name."],
  RVN138: ["the base class may have unknown state and handlers, so the role cannot be rewritten."],
  RVN180: ["the runtime does not see a captured variable, so it could neither log nor verify a change to it."],
  RVN181: ["the log names the class of each instance, and a restarted node has not created one yet."],
  RVN182: ["every node, partition and restart gets its own copy of the constructor's arguments."],
  RVN184: ["a component would hold a copy of the constant, so the role runs as written, but cannot be rewritten."],
  RVN188: ["the runtime does not see a captured variable, so a restart would lose an acknowledged write."],
  RVN189: ["the runtime supplies a node's identity, peers, timers and journals only while it constructs the node."],
  RVN191: [
    "only the classes with `@Role` in the protocol's folder are analysed, so a rewrite could not account for this one.",
  ],
  RVN192: ["the loaders bind an installed package only if it depends on `riven`."],
  RVN193: ["nothing flows back from a sink, so the work of the function would never happen."],
  RVN144: ["the compiler can rely on a lattice being monotone only if it is never replaced or aliased."],
};
