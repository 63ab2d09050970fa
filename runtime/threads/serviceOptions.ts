/** The options of `service`, which say where the class runs. */
import type { Ports } from "../system/system.ts";
import type { Log } from "../wire/log.ts";
import type { ConnectOptions } from "../tcp/process/connect.ts";
import type { AccessOptions } from "../tcp/transport/clusterAccess.ts";

/** The options of {@link service}, for a service on this machine's cores. */
export interface ThreadOptions<Arguments extends readonly unknown[] = readonly unknown[]> {
  /**
   * After plain `tsc`, the service compares its build with the TypeScript sources, or else with the compiled modules,
   * because a stale build would run earlier code. To deploy the output of another compiler without the sources, run
   * `riven build --check` before it, and set this to `false`.
   *
   * @defaultValue true
   */
  readonly checkSources?: boolean | undefined;
  /** The arguments of the class's constructor. They must be plain data, and each partition gets a copy. */
  readonly args?: Arguments | undefined;
  /** The directory for `@Durable` fields. A class that has any needs one. */
  readonly data?: string | undefined;
  /**
   * The number of worker threads, which is also that of the partitions. Durable data keeps the number of partitions
   * with which it was first written, until `riven migrate` changes that. With `ahead`, it is the most threads that
   * compute ahead.
   *
   * @defaultValue One for each core.
   */
  readonly threads?: number | undefined;
  /** The factory of each port. Their calls run on this thread, so they may use the application's pools and clients. */
  readonly ports?: Ports | undefined;
  /** Receives the chosen key, the progress of a build, and each problem. @defaultValue Writes to standard error. */
  readonly log?: Log | undefined;
}

/** The options of {@link service}, for a service that runs as a cluster. */
export interface ClusterOptions extends AccessOptions, Pick<ConnectOptions, "id" | "log"> {}
