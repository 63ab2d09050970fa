import { status } from "../../cluster/process/processCommands.ts";
import { accessOf, asOperator, type AccessCommandOptions } from "../clusterOptions.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";

export function declare(command: RivenCommand): void {
  asOperator(command)
    .description("Queries every process. The exit code is 1 unless all of them are running and connected.")
    .examples("riven status --tls certs/operator")
    .operates((options: AccessCommandOptions, { io }: Context) => status(accessOf(options, io)));
}
