/** Runs the verifier on request. An edit stops it and discards its verdict. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Engine, Files, Verdict } from "../../engine/api.ts";
import { messageOf } from "../notice.tsx";

export type Verification =
  | { readonly kind: "running"; readonly stage: string }
  | { readonly kind: "stopped"; readonly reason: string }
  | { readonly kind: "done"; readonly forced: boolean; readonly verdict: Verdict };

interface Verifier {
  readonly verification: Verification | undefined;
  readonly start: (force: boolean) => void;
  readonly stop: () => void;
}

export function useVerification(engine: Engine, files: Files): Verifier {
  const [latest, setLatest] = useState<{ readonly files: Files; readonly verification: Verification }>();
  const controller = useRef<AbortController>(undefined);
  useLayoutEffect(() => () => controller.current?.abort(), [files]);
  return {
    verification: latest?.files === files ? latest.verification : undefined,
    start: (force) => {
      controller.current = new AbortController();
      const { signal } = controller.current;
      const publish = (verification: Verification): void => {
        if (!signal.aborted) setLatest({ files, verification });
      };
      const onProgress = (stage: string): void => publish({ kind: "running", stage });
      onProgress("Compiling");
      engine.verify(files, { force, signal, onProgress }).then(
        (verdict) => publish({ kind: "done", forced: force, verdict }),
        (error: unknown) => publish({ kind: "stopped", reason: messageOf(error) }),
      );
    },
    stop: () => {
      controller.current?.abort();
      setLatest({ files, verification: { kind: "stopped", reason: "You stopped the verifier." } });
    },
  };
}
