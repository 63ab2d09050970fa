/** The compiler's worker. The page sends a request only after the previous one has ended. */
import "../node/globals.ts";
import { EngineError } from "../api.ts";
import type { CompilerRequest, FromCompiler, ToCompiler } from "../messages.ts";
import { operationsOn, type Progress } from "./operations.ts";
import { Project } from "./project.ts";

const post = (message: FromCompiler): void => postMessage(message);

let project: Project | undefined;
let isCancelled = false;

const progress: Progress = {
  report: (stage) => post({ kind: "progress", stage }),
  found: (rewrite) => post({ kind: "found", rewrite }),
  async pause(stage) {
    progress.report(stage);
    await new Promise((resolve) => setTimeout(resolve));
    if (isCancelled) throw new EngineError("cancelled", "The request was cancelled.");
  },
};

async function answer({ operation, files, args }: CompilerRequest): Promise<void> {
  try {
    project ??= await Project.create();
    await progress.pause("Analysing");
    await project.update(files);
    post({ kind: "done", value: await Reflect.apply(operationsOn(project, progress)[operation], undefined, args) });
  } catch (error) {
    if (error instanceof EngineError) post({ kind: "failed", cause: error.kind, message: error.message });
    else post({ kind: "failed", cause: "crash", message: `The compiler failed: ${String(error)}` });
  }
}

onmessage = ({ data }: MessageEvent<ToCompiler>) => {
  isCancelled = data === "cancel";
  if (data !== "cancel") void answer(data);
};
