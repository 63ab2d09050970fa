import type { Command } from "commander";
import { declareClusterInit, declareReconcile, declareReplace, declareStatus } from "../cluster/operate.ts";
import { declareCerts, declareDiff, declarePlan } from "../cluster/prepare.ts";
import { declareCopies, declareMove } from "../cluster/transfer.ts";
import type { Run } from "../context.ts";

const COMMANDS = [
  declarePlan,
  declareCerts,
  declareClusterInit,
  declareStatus,
  declareDiff,
  declareReplace,
  declareReconcile,
  declareMove,
  declareCopies,
];

export function declareCluster(program: Command, run: Run): void {
  const cluster = program
    .command("cluster")
    .summary("plan and administer a cluster")
    .description(
      "Plans and administers a cluster. riven cluster <command> --help shows examples. See docs/guides/deploy.md.",
    );
  for (const declare of COMMANDS) declare(cluster, run);
}
