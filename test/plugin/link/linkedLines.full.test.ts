/** Bounds the source lines of Riven that each kind of program evaluates. A file counts whole, with its comments. */
import { readFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import type { Metafile } from "esbuild";
import { createBundle } from "../../../plugin/link/linkServer.ts";
import { linkWorker } from "../../../plugin/link/linkWorker.ts";
import { isRivenFile } from "../../../plugin/loader/bindModule.ts";

/** Lists the modules of Riven that contribute code, and that no `import()` defers. */
function listEvaluated({ inputs, outputs }: Metafile, root: string): readonly string[] {
  const output = Object.values(outputs).find(({ entryPoint }) => entryPoint !== undefined);
  const reached = new Set([output?.entryPoint ?? ""]);
  for (const module of reached)
    for (const { path, kind } of inputs[module]?.imports ?? []) if (kind !== "dynamic-import") reached.add(path);
  const evaluated = [...reached].filter((path) => (output?.inputs[path]?.bytesInOutput ?? 0) > 0);
  return evaluated.map((path) => resolve(root, path)).filter(isRivenFile);
}

async function modulesOfWorker(service: string, name?: string): Promise<readonly string[]> {
  const plain = name === undefined ? undefined : { name, module: resolve(service, "../rewritten/service.ts") };
  const built = { roles: [resolve(service)], rewritten: resolve(service, "../rewritten/index.ts"), plain };
  const { metafile } = await linkWorker(built, { outfile: resolve("worker.mjs") });
  return listEvaluated(metafile, ".");
}

async function modulesOfServer(folder: string): Promise<readonly string[]> {
  const built = { modulePath: resolve(folder, "run.ts"), rewrittenPath: resolve(folder, "rewritten/index.ts") };
  const { metafile } = await createBundle({ ...built, schema: undefined, tsconfig: undefined });
  return listEvaluated(metafile, folder);
}

const PROGRAMS = [
  {
    program: "a plain service's worker",
    link: () => modulesOfWorker("test/runtime/threads/visits/visits.ts", "Visits"),
    bound: 13_000,
    without:
      /^runtime\/(parts\/(?!callbacks)|host\/activations|tcp\/|client\/(?!notSent))|findMismatch|^(tools|plugin)\//,
  },
  {
    program: "a hosted service's worker",
    link: () => modulesOfWorker("test/runtime/threads/visits/visits.ts"),
    bound: 19_000,
    without: /^runtime\/(parts\/(?!analysed)|tcp\/|client\/)|findMismatch|^(tools|plugin)\//,
  },
  {
    program: "a durable service's worker",
    link: () => modulesOfWorker("samples/wiki/wiki.ts"),
    bound: 28_000,
    without: /^runtime\/(parts\/(coordination|timers)|tcp|client)\/|^(tools|plugin)\//,
  },
  {
    program: "a server of voting",
    link: () => modulesOfServer("samples/voting"),
    bound: 28_500,
    without:
      /^runtime\/(parts\/(?!durable|analysed)|threads|client\/client\.|tcp\/relay)|^tools\/cluster\/repartition|^plugin\//,
  },
];

it.each(PROGRAMS)("keeps $program within $bound lines, as the README says", async ({ link, bound, without }) => {
  const modules = await link();
  const paths = modules.map((module) => relative(".", module).replaceAll("\\", "/"));
  expect(paths).toContain("runtime/wire/codec/messageCodec.ts");
  expect(paths.filter((path) => without.test(path))).toEqual([]);
  const lines = modules.reduce((sum, file) => sum + readFileSync(file, "utf8").split("\n").length - 1, 0);
  expect(lines).toBeLessThanOrEqual(bound);
  expect(readFileSync("README.md", "utf8")).toContain(bound.toLocaleString("en-US"));
});
