import type { Code } from "../../diagnostics/catalog.ts";
import type { ts } from "ts-morph";
import { createDiagnostic, type DiagnosticDetails } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { spanOf } from "../syntax/source/spanOf.ts";

/** Collects the reasons for a refusal. Each subject, such as a field, gets only its first diagnostic. */
export class Refusals {
  readonly #found = new Map<unknown, Diagnostic>();

  constructor(private readonly root: string) {}

  report(subject: unknown, code: Code, message: string, node: ts.Node, details: DiagnosticDetails): void {
    if (!this.#found.has(subject))
      this.#found.set(subject, createDiagnostic(code, message, spanOf(node, this.root), details));
  }

  get diagnostics(): readonly Diagnostic[] {
    return [...this.#found.values()];
  }
}
