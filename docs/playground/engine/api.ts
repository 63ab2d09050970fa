/** The interface between page and engine. Every string in a result may stem from the visitor, and is never HTML. */
import type { Diagnostic, Fix } from "../../../plugin/diagnostics/diagnostic.ts";
import type { Hover } from "../../../plugin/editor/engine/describeAt.ts";
import type { Layouts } from "../../../tools/viz/layout/layout.ts";
import type { Picture } from "../../../tools/viz/picture/picture.ts";
import type { Recording } from "../../../tools/viz/run/recording.ts";

/** The texts of a protocol's folder, by names such as `protocol.ts`, `riven.plan.ts` and `run.ts`, which spans use. */
export type Files = { readonly [name: string]: string };

export interface RequestOptions {
  /** Makes the request reject at once, with the kind `cancelled`. */
  readonly signal?: AbortSignal;
  /** Receives phrases such as `Loading the verifier`. */
  readonly onProgress?: (stage: string) => void;
}

/** The compiler answers requests in order, and reuses its work while the files are equal. Only `verify` runs them. */
export interface Engine {
  identify(files: Files, options?: RequestOptions): Promise<Subject>;
  /** Returns the diagnostics that precede code generation, with label and help. TypeScript's have the code RVN100. */
  analyse(files: Files, options?: RequestOptions): Promise<readonly Diagnostic[]>;
  generate(files: Files, options?: RequestOptions): Promise<Generated>;
  /** Returns the data of `riven viz`, or undefined if the code is unreadable or has no role. */
  draw(files: Files, options?: RequestOptions): Promise<Drawing | undefined>;
  /** Returns the fixes of a diagnostic of these files. A trial compilation has confirmed each. */
  fixes(files: Files, diagnostic: Diagnostic, options?: RequestOptions): Promise<readonly Fix[]>;
  /** Lists the legal next steps of each role whose plan is accepted. `onFound` receives each as it is proven. */
  rewrites(
    files: Files,
    options?: RequestOptions & { readonly onFound?: (rewrite: LegalRewrite) => void },
  ): Promise<readonly LegalRewrite[]>;
  hover(files: Files, file: string, offset: number, options?: RequestOptions): Promise<Hover | undefined>;
  /** Runs the verifier of `riven build` in a new sandbox. `force` builds the plan despite refusals. */
  verify(files: Files, options?: RequestOptions & { readonly force?: boolean }): Promise<Verdict>;
}

/** What the files hold. */
export interface Subject {
  readonly kind: "protocol" | "service" | "inPlace";
  /** The files that only a protocol has, such as the plan. */
  readonly ignored: readonly string[];
}

export interface Generated {
  /** Those of `analyse`, and those that the check of the output adds. */
  readonly diagnostics: readonly Diagnostic[];
  /** Paths begin with `rewritten/`, except for code in place. There are no source maps, and no files after an error. */
  readonly files: readonly { readonly path: string; readonly text: string }[];
  /** What `riven check` says of an accepted service, or of each handler of code in place. */
  readonly summary?: readonly string[];
}

export interface Drawing {
  readonly picture: Picture;
  readonly layouts: Layouts;
}

/** A step, such as `split collector into 3 partitions`. Its edits may create `riven.plan.ts`. */
export interface LegalRewrite extends Fix {
  readonly role: string;
  /** The rules that prove the step. */
  readonly rules: readonly string[];
}

/** The diagnostics are those that `riven build` prints for the verifier's report, or the errors that prevent a run. */
export type Verdict = { readonly diagnostics: readonly Diagnostic[] } &
  /** Each gap is a sentence about something that the runs left unchecked. */
  (
    | { readonly kind: "pass"; readonly runs: number; readonly steps: number; readonly gaps: readonly string[] }
    | {
        readonly kind: "counterexample";
        /** What the clients saw. Undefined if the failure is an unstable key, which has no run. */
        readonly headline: string | undefined;
        readonly summary: string;
        /** Null if the run cannot be drawn. It belongs in `Picture.run`. */
        readonly run: Recording | null;
      }
    | { readonly kind: "inconclusive"; readonly summary: string }
  );

/** The reason of every rejection. Its message is a sentence for the visitor, and the engine remains usable. */
export class EngineError extends Error {
  override readonly name = "EngineError";

  constructor(
    readonly kind: "cancelled" | "timeout" | "crash" | "load",
    message: string,
  ) {
    super(message);
  }
}
