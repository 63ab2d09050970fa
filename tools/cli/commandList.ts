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
    { name: "cluster", summary: "plan and administer a cluster", load: () => import("./commands/cluster.ts") },
    {
      name: "bundle",
      summary: "compile a system into one JavaScript file for deployment",
      load: () => import("./commands/bundle.ts"),
    },
    { name: "start", summary: "run one process of a cluster", load: () => import("./commands/start.ts") },
    {
      name: "deploy",
      summary: "write the files that run a cluster on Kubernetes, Compose or systemd",
      load: () => import("./commands/deploy.ts"),
    },
    {
      name: "relay",
      summary: "serve a protocol to external clients written in any language",
      load: () => import("./commands/relay.ts"),
    },
    {
      name: "repartition",
      summary: "redistribute durable state over a different number of partitions",
      load: () => import("./commands/repartition.ts"),
    },
    {
      name: "migrate",
      summary: "convert durable state after its fields or types change",
      load: () => import("./commands/migrate.ts"),
    },
  ],
};
