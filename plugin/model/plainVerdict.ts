/** The result of the proof that a service can run as written; see docs/internals/plain-services.md. */
import type { CopiedState, PlainService } from "../../decorators/plainService.ts";

/** Something that generated code can import. Exactly one of `path` and `package` is present. */
export interface ModuleExport {
  readonly name: string;
  /** The absolute path of a module of the project. */
  readonly path?: string;
  /** An import specifier. */
  readonly package?: string;
  /** See `PlainService.classes`. */
  readonly isConstant?: true;
}

/** `Diagnostic` is a parameter because the diagnostics lie above the model. */
export type ProofOutcome<Diagnostic> = {
  /** Results that would be silently wrong. They stand whether or not the service is hosted. */
  readonly errors: readonly Diagnostic[];
} & (
  | {
      readonly kind: "proved";
      readonly service: PlainService<ModuleExport>;
      /** The absolute paths of the project's files on which the verdict depends, without the application's. */
      readonly inputs: readonly string[];
      /** The modules of the application on which it depends too. */
      readonly searched: readonly string[];
      /** The uses that `isolated` covers. */
      readonly promised: readonly string[];
    }
  /** The service is hosted, or wrongly declared, so the passes for roles check it. */
  | {
      readonly kind: "hosted";
      readonly reason: string;
      readonly state?: CopiedState | undefined;
      readonly sent?: readonly ModuleExport[] | undefined;
    }
  | { readonly kind: "refused"; readonly diagnostics: readonly Diagnostic[] }
);
