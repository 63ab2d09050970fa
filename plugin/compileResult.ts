/** What a compilation returns. */
import type { ProtocolSchema } from "../decorators/schema.ts";
import type { RoleRewrites } from "./planner/inferRewrites.ts";
import type { DisablingComment } from "./diagnostics/disabling/disablingComment.ts";
import type { Diagnostic } from "./diagnostics/diagnostic.ts";
import type { EmittedFile } from "./emit/text/emittedFile.ts";
import { rootOfDiagnostics } from "./frontend/project/openProject.ts";
import type { Rewrite } from "./model/component.ts";
import type { Protocol } from "./model/protocol.ts";
import type { RequestedPlan } from "./model/requestedPlan.ts";
import type { ServiceVerdict } from "./model/serviceVerdict.ts";

/** The result of {@link compile}. */
export interface CompileResult {
  /** Absolute path of the project's root. The paths in spans are relative to it. */
  readonly root: string;
  /** Absolute path of the protocol's folder. */
  readonly folder: string;
  /** The model of the roles, their state and their handlers. */
  readonly protocol: Protocol;
  /** How each service runs on threads. {@link protocol} lacks those that run nowhere else. */
  readonly services?: readonly ServiceVerdict[] | undefined;
  /** The requests in the plan file, one per role. */
  readonly plans: readonly RequestedPlan[];
  /** The components and their proofs. A role whose plan is refused has one unchanged component. */
  readonly rewrite: Rewrite;
  /** The possible and the refused rewrites of each role. Empty without {@link CompileOptions.explore}. */
  readonly exploration: readonly RoleRewrites[];
  readonly diagnostics: readonly Diagnostic[];
  /** The comments in the protocol and its plan that disable diagnostics. They also apply to those of the verifier. */
  readonly comments: readonly DisablingComment[];
  /**
   * True if the code does not parse or resolve. The diagnostics are then TypeScript's errors, and the other fields are
   * unreliable.
   */
  readonly isUnreadable: boolean;
  /** The files that `riven build` would write. Empty if a diagnostic is an error. */
  readonly files: readonly EmittedFile[];
  /** The types at the protocol's boundaries. Absent when a diagnostic is an error or emission is off. */
  readonly schema?: ProtocolSchema;
}

/** Returns the result for a project that could not be opened. */
export function emptyResult(folder: string, diagnostics: readonly Diagnostic[]): CompileResult {
  return {
    root: rootOfDiagnostics(folder),
    folder,
    protocol: { roles: [], modules: [] },
    plans: [],
    rewrite: { roles: [] },
    exploration: [],
    diagnostics,
    comments: [],
    isUnreadable: false,
    files: [],
  };
}
