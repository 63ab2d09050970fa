import { resolve } from "node:path";
import { backup } from "../../cluster/data/dataCommands.ts";
import { asDataCommand, type DataCommandOptions, dataOptionsOf } from "../clusterOptions.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";

export function declare(command: RivenCommand): void {
  asDataCommand(command, "Copies the durable state of all processes, at one instant, and checks the copy.")
    .argument("<backup>", "the directory to create")
    .examples("riven backup backups/monday --tls certs/operator", "riven backup backups/monday --data data")
    .operates((to: string, options: DataCommandOptions, { io }: Context) =>
      backup(dataOptionsOf(options, io), resolve(io.cwd, to)),
    );
}
