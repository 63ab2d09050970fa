import { buildEngine } from "./playgroundEngine.ts";
import { buildPage } from "./playgroundPage.ts";

/** Builds the playground into a folder, which any static host can serve under any path. */
export async function buildPlayground(outdir: string): Promise<void> {
  await Promise.all([buildEngine(outdir), buildPage(outdir)]);
}
