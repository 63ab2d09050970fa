import { declareClusterInit, declareReconcile, declareReplace, declareStatus } from "../cluster/operate.ts";
import { declareCerts, declareDiff, declarePlan } from "../cluster/prepare.ts";
import { declareDataCommands, declareMove } from "../cluster/transfer.ts";
import { declareUp } from "../cluster/up.ts";
import type { RivenCommand } from "../command.ts";

const COMMANDS = [
  declareUp,
  declarePlan,
  declareCerts,
  declareClusterInit,
  declareStatus,
  declareDiff,
  declareReplace,
  declareReconcile,
  declareMove,
  declareDataCommands,
];

export function declare(command: RivenCommand): void {
  command.description(
    "Plans and administers a cluster. riven cluster <command> --help shows examples. See docs/guides/deploy.md.",
  );
  for (const declareSubcommand of COMMANDS) declareSubcommand(command);
}
