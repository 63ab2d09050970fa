import { Node } from "ts-morph";
import type { Code } from "../diagnostics/catalog.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import type { Span } from "../model/span.ts";
import { spanOf } from "./syntax/source/spanOf.ts";

/** What a diagnostic may have beside its message; related places and edits are given by their nodes. */
export interface MoreToSay {
  readonly label?: string;
  readonly related?: readonly { readonly message: string; readonly at: Node }[];
  readonly scenario?: readonly string[];
  readonly help?: string;
  readonly fixes?: readonly Fix[];
}

/** Says what is wrong with a piece of source, at that piece. */
export type Report = (code: Code, message: string, place: Node | Span, more?: MoreToSay) => void;

/** Collects diagnostics about the sources of one project. Two diagnostics of one code at one place are one. */
export class Reporter {
  readonly diagnostics: Diagnostic[] = [];
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
  }

  readonly report: Report = (code, message, place, more = {}) => {
    const span = Node.isNode(place) ? spanOf(place, this.#root) : place;
    const same = ({ code: c, span: s }: Diagnostic): boolean =>
      c === code && s.file === span.file && s.start === span.start && s.end === span.end;
    if (this.diagnostics.some(same)) return;
    const { related = [], ...rest } = more;
    const places = related.map(({ message: text, at }) => ({ message: text, span: spanOf(at, this.#root) }));
    this.diagnostics.push(createDiagnostic(code, message, span, { ...rest, related: places }));
  };
}
