/** The commands, in the order of the help. Each loads on demand, so that no command pays for the code of another. */
import type { RivenCommand } from "./command.ts";

interface ListedCommand {
  readonly name: string;
  readonly summary: string;
  /** `declare` adds the description, the options and the action. */
  readonly load: () => Promise<{ readonly declare: (command: RivenCommand) => void }>;
}

export const COMMAND_GROUPS: { readonly [heading: string]: readonly ListedCommand[] } = {
  Develop: [
    { name: "init", summary: "add Riven to a project", load: () => import("./commands/init.ts") },
    {
      name: "check",
      summary: "report errors and warnings in a protocol and its plan",
      load: () => import("./commands/check.ts"),
    },
    {
      name: "explain",
      summary: "show how a protocol can be scaled out, or explain a diagnostic code",
      load: () => import("./commands/explain.ts"),
    },
    {
      name: "build",
      summary: "apply the plan and write the rewritten protocol",
      load: () => import("./commands/build.ts"),
    },
    {
      name: "verify",
      summary: "check the rewritten protocol against the original, by running both",
      load: () => import("./commands/verify.ts"),
    },
    {
      name: "viz",
      summary: "visualize a protocol before and after its rewrite",
      load: () => import("./commands/viz.ts"),
    },
    { name: "lsp", summary: "start the language server", load: () => import("./commands/lsp.ts") },
  ],
  Measure: [
    { name: "plan", summary: "find the best plan for a number of machines", load: () => import("./commands/plan.ts") },
    { name: "run", summary: "run a protocol under load and measure it", load: () => import("./commands/run.ts") },
    {
      name: "bench",
      summary: "compare the capacity of the original and the rewritten protocol",
      load: () => import("./commands/bench.ts"),
    },
  ],
  Operate: [
    { name: "up", summary: "run a temporary cluster on this machine", load: () => import("./commands/up.ts") },
    {
      name: "deploy",
      summary: "write the files that run a cluster, on Kubernetes or elsewhere",
      load: () => import("./commands/deploy.ts"),
    },
    {
      name: "admit",
      summary: "let the processes of a new cluster serve, or one that has lost its disk",
      load: () => import("./commands/admit.ts"),
    },
    { name: "status", summary: "show the state of every process", load: () => import("./commands/status.ts") },
    {
      name: "backup",
      summary: "copy the data of all processes into one directory",
      load: () => import("./commands/backup.ts"),
    },
    { name: "restore", summary: "return all processes to a backup", load: () => import("./commands/restore.ts") },
    {
      name: "migrate",
      summary: "make durable state fit other partitions or types",
      load: () => import("./commands/migrate.ts"),
    },
  ],
};
