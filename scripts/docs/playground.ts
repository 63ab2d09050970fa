import { buildEngine } from "./playgroundEngine.ts";

/** Builds the playground into a folder, which any static host can serve under any path. */
export async function buildPlayground(outdir: string): Promise<void> {
  await buildEngine(outdir);
}
