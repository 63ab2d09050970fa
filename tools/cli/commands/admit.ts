import { admit } from "../../cluster/process/processCommands.ts";
import { accessOf, asOperator, type AccessCommandOptions } from "../clusterOptions.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";

interface AdmitCommandOptions extends AccessCommandOptions {
  readonly acceptDataLoss?: true;
}

export function declare(command: RivenCommand): void {
  asOperator(command)
    .description(
      "Lets running processes with empty data directories serve. Without names, it admits a new cluster, and refuses " +
        "if any process has served before. A named process has lost its disk, and with it everything that it has " +
        "acknowledged. The protocol may not tolerate that, so restore the files instead if you can.",
    )
    .argument("[process...]", "the processes that have lost their disks")
    .option("--accept-data-loss", "confirm that the durable state of these processes is discarded")
    .examples("riven admit --tls certs/operator", "riven admit store-main-0 --tls certs/operator --accept-data-loss")
    .operates((processes: readonly string[], options: AdmitCommandOptions, { io }: Context) =>
      admit({ ...options, ...accessOf(options, io) }, processes),
    );
}
