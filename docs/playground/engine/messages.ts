/** The messages between the page and its two workers. */
import type { Diagnostic, Fix } from "../../../plugin/diagnostics/diagnostic.ts";
import type { Hover } from "../../../plugin/editor/engine/describeAt.ts";
import type { VerificationJob, VerificationReport } from "../../../tools/verify/worker/job.ts";
import type { Recording } from "../../../tools/viz/run/recording.ts";
import type { Drawing, EngineError, Files, Generated, LegalRewrite, Subject, Verdict } from "./api.ts";

/** The operations of the compiler's worker on the files of a request. */
export interface Operations {
  readonly identify: () => Subject;
  readonly analyse: () => readonly Diagnostic[];
  readonly generate: () => Generated;
  readonly draw: () => Promise<Drawing | undefined>;
  readonly fixes: (diagnostic: Diagnostic) => readonly Fix[];
  readonly rewrites: () => Promise<readonly LegalRewrite[]>;
  readonly hover: (file: string, offset: number) => Hover | undefined;
  /** Returns a verdict if there is nothing to run. */
  readonly prepare: (force: boolean) => Promise<SandboxJob | Verdict>;
  /** @param result A {@link SandboxResult} as JSON, unless the visitor's code has forged it. */
  readonly conclude: (result: string) => Verdict;
}

export interface CompilerRequest {
  readonly operation: keyof Operations;
  readonly files: Files;
  readonly args: readonly unknown[];
}

export type ToCompiler = CompilerRequest | "cancel";

export type FromCompiler =
  | { readonly kind: "progress"; readonly stage: string }
  | { readonly kind: "found"; readonly rewrite: LegalRewrite }
  | { readonly kind: "done"; readonly value: unknown }
  | { readonly kind: "failed"; readonly cause: EngineError["kind"]; readonly message: string };

export interface SandboxJob {
  readonly job: VerificationJob;
  /** The bound CommonJS text of each module, by the absolute path of its source. */
  readonly modules: { readonly [path: string]: string };
}

export type SandboxResult =
  { readonly report: VerificationReport; readonly run: Recording | null } | { readonly unsupported: string };

/** The sandbox posts the number of activations so far as a sign of life, and at last its result as JSON. */
export type FromSandbox = number | string;
