/** Proves that a service can run as written, with one instance for each thread; see docs/internals/plain-services.md. */
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import type { Verdict } from "../../model/plainVerdict.ts";
import type { OpenProject } from "../project/project.ts";
import type { DecoratedClass } from "../syntax/riven/roleDeclarations.ts";

export type PlainVerdict = Verdict<Diagnostic>;

export function provePlain(_open: OpenProject, _service: DecoratedClass): PlainVerdict {
  return { kind: "ineligible", reason: "the proof has no rules yet", errors: [] };
}
