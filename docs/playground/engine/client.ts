/** The page's end of the engine. It contains neither the compiler nor the verifier. */
import { EngineError, type Engine, type Files, type RequestOptions } from "./api.ts";
import { CompilerClient, type CompilerOptions } from "./compilerClient.ts";
import { download } from "./download.ts";
import type { Operations } from "./messages.ts";
import { runInSandbox } from "./sandbox.ts";

/**
 * Starts to load the compiler.
 *
 * @param base The folder into which `buildPlayground` has written.
 * @param patience The seconds without progress after which each worker is terminated.
 */
export function createEngine(base: URL, patience = { compiler: 60, verifier: 10 }): Engine {
  const compiler = new CompilerClient(new URL("compiler.js", base), patience.compiler);
  let verifier: string | undefined;

  function ask<K extends keyof Operations>(
    operation: K,
    files: Files,
    options: CompilerOptions = {},
    ...args: Parameters<Operations[K]>
  ): Promise<Awaited<ReturnType<Operations[K]>>> {
    const result = unlessCancelled(compiler.request({ operation, files, args }, options), options);
    return result as Promise<Awaited<ReturnType<Operations[K]>>>;
  }

  const verify: Engine["verify"] = async (files, options = {}) => {
    const prepared = await ask("prepare", files, options, options.force === true);
    if ("kind" in prepared) return prepared;
    options.onProgress?.("Loading the verifier");
    verifier ??= await download(new URL("verifier.js", base), "The verifier");
    return ask("conclude", files, options, await runInSandbox(verifier, prepared, patience.verifier, options));
  };

  return {
    identify: (files, options) => ask("identify", files, options),
    analyse: (files, options) => ask("analyse", files, options),
    generate: (files, options) => ask("generate", files, options),
    draw: (files, options) => ask("draw", files, options),
    fixes: (files, diagnostic, options) => ask("fixes", files, options, diagnostic),
    rewrites: (files, options) => ask("rewrites", files, options),
    hover: (files, file, offset, options) => ask("hover", files, options, file, offset),
    verify: (files, options = {}) => unlessCancelled(verify(files, options), options),
  };
}

/** Rejects as soon as the signal is aborted, although the work may take longer to stop. */
function unlessCancelled<T>(work: Promise<T>, { signal }: RequestOptions): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancel = (): void => reject(new EngineError("cancelled", "The request was cancelled."));
    if (signal?.aborted === true) cancel();
    signal?.addEventListener("abort", cancel);
    void work.then(resolve, reject).then(() => signal?.removeEventListener("abort", cancel));
  });
}
