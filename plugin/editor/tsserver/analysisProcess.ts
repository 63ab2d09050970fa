/**
 * The process in which the plugin's analyses run. It drives the same thread as the language server. tsserver answers
 * requests synchronously, so everything that the editor may ask for is computed ahead and sent to the plugin.
 */
import { isAutomatic } from "../../diagnostics/diagnostic.ts";
import { AnalysisThread } from "../engine/analysisThread.ts";
import type { Checked } from "../engine/assistant.ts";
import { AnalysisScheduler } from "../engine/scheduler.ts";
import type { FromProcess, CheckResult, ToProcess } from "./messages.ts";

const thread = new AnalysisThread((reason) => {
  send({ kind: "failed", reason });
});
const scheduler = new AnalysisScheduler(thread, {
  show,
  hide: (folder) => {
    send({ kind: "closed", folder });
  },
  onPause: async (folders, signal) => {
    for (const folder of folders) await complete(folder, signal);
  },
});

process.on("message", (message: ToProcess) => {
  switch (message.kind) {
    case "text":
      scheduler.setText(message.file, message.text);
      break;
    case "disk":
      scheduler.changedOnDisk(message.changes);
      break;
    case "settle":
      void scheduler.settled().then(() => {
        send({ kind: "settled" });
      });
  }
});
process.on("disconnect", () => process.exit());

/** Checks the output of a saved protocol, and then searches for the fixes, which are sent as they are confirmed. */
async function complete(folder: string, signal: AbortSignal): Promise<void> {
  const call: AnalysisThread["call"] = async (...request) => (signal.aborted ? undefined : thread.call(...request));
  let latest: Checked | undefined;
  let next = await call((await call("isSaved", folder)) === true ? "check" : "analyse", folder);
  while (next !== undefined) {
    latest = next;
    show(latest);
    next = await call("searchFixes", folder);
  }
  const [file] = scheduler.documentsOf(folder);
  if (file === undefined || latest?.diagnostics.some(({ fixes }) => fixes.some(isAutomatic)) !== true) return;
  const fixAll = await call("fixAll", file);
  if (fixAll !== undefined) show({ ...latest, fixAll });
}

function show(result: CheckResult): void {
  send({ kind: "result", result });
}

function send(message: FromProcess): void {
  process.send?.(message);
}
