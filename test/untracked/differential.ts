/**
 * Compares two executions of a protocol. One has untracked instances, and only the parts of the runtime that a linked
 * program would. The other has all parts, and tracks all state.
 */
import * as testing from "riven/testing";
import { withMutedSinks } from "../../decorators/sink.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { listParts } from "../../plugin/emit/listParts.ts";
import { ProgramSources } from "../../plugin/emit/source/sources.ts";
import { compileProject } from "../../plugin/pipeline.ts";
import { REFUSING_TRAPS, TrackedRecord } from "../../runtime/parts/membrane/trackedRecord.ts";
import type { RawRecord } from "../../runtime/state/properties.ts";
import type { Deployment } from "../../runtime/system/deployment.ts";
import { deploy } from "../../runtime/system/deploy.ts";
import type { NodeClass, RewrittenSystem, SystemDefinition } from "../../runtime/system/system.ts";
import { passiveDriver } from "../../runtime/system/passiveDrivers.ts";
import { instances } from "../../runtime/system/declareSystem.ts";
import { messageTo } from "../support/messages.ts";
import { payloadOf } from "../fuzz/grammar/instance.ts";
import { CLIENTS, type FuzzedProgram } from "../fuzz/grammar/printProgram.ts";
import { ModulesInMemory } from "../fuzz/inMemory.ts";
import { World } from "./world.ts";

type Texts = { readonly [path: string]: string };

export interface Subject {
  readonly sources: Texts;
  readonly parts?: readonly string[] | undefined;
  readonly deployments: (modules: ModulesInMemory) => readonly Deployment[];
  readonly run: (world: World, deployment: Deployment) => void;
}

export interface Comparison {
  /** The first event on which the executions differ. */
  readonly difference: string | undefined;
  /** The number of untracked instances. */
  readonly instances: number;
}

/** A protocol with a `run.ts`, as written and rewritten. A refused plan is forced, so that the ownership check has work. */
export function protocolSubject(files: Texts, steps: number): Subject {
  const open = openInMemory(Object.fromEntries(Object.entries(files).filter(([path]) => path !== "run.ts")));
  const result = compileProject(open, { forceUnsafe: "checked", typeCheckOutput: false });
  const emitted = result.files.filter(({ path }) => !path.endsWith(".map")).map(({ path, text }) => [path, text]);
  // Some refused plans cannot even be forced.
  const isUnwritten = result.files.length === 0 && result.diagnostics.some(({ severity }) => severity === "error");
  const isRewritten = result.plans.length > 0 && !isUnwritten;
  const { protocol, rewrite, schema } = result;
  const listed = isRewritten ? listParts(protocol, rewrite, schema, new ProgramSources(open)) : undefined;
  return {
    parts: listed && ["analysed", ...listed],
    sources: { ...files, ...(Object.fromEntries(emitted) as Texts) },
    deployments: (modules) => {
      const system = { ...(modules.loadDefault("run.ts") as SystemDefinition), schema: result.schema };
      const rewrites = isRewritten ? [modules.loadDefault("rewritten/index.ts") as RewrittenSystem] : [];
      return [undefined, ...rewrites].map((rewritten) => deploy(system, { rewritten, clients: 2 }));
    },
    run: (world) => {
      for (const share of [1, 0.3]) {
        world.restart();
        for (let step = 0; step < share * steps; step++) world.step();
      }
    },
  };
}

/** A role from the grammar of the core's fuzzer. */
export function programSubject({ source, messages }: FuzzedProgram): Subject {
  return {
    sources: { "protocol.ts": source },
    deployments: (modules) => {
      const { Server } = modules.load("protocol.ts") as { readonly Server: NodeClass };
      const clients = { driver: passiveDriver("Client", ["reply", "notice"]), nodes: CLIENTS };
      return [deploy({ name: "program", roles: [instances(Server, 1)], clients })];
    },
    run: (world, { instances: [server] }) => {
      for (let incarnation = 0; incarnation < 2 && server !== undefined; incarnation++) {
        world.restart();
        for (const message of messages) {
          const from = { role: "Client", id: message.from };
          world.deliver(messageTo(server, message.handler, from, payloadOf(message)));
        }
      }
    },
  };
}

export function compare(subject: Subject, seeds: readonly number[]): Comparison {
  // Each run gets its own modules, because their constants may be objects.
  const load = (): readonly Deployment[] =>
    subject.deployments(new ModulesInMemory(Object.entries(subject.sources), { "riven/testing": testing }));
  let count = 0;
  for (const seed of seeds) {
    const copies = load();
    for (const [index, deployment] of load().entries()) {
      const copy = copies[index] ?? deployment;
      const untracked = new World(deployment, false, seed, subject.parts);
      const tracked = new World(copy, true, seed);
      // Both run from one line, because a payload may hold a stack trace.
      for (const world of [untracked, tracked]) execute(subject, world);
      count += untracked.untracked.size;
      const difference = findDifference(untracked.trace, tracked.trace);
      if (difference !== undefined) return { instances: count, difference: `seed ${String(seed)}, ${difference}` };
    }
  }
  return { instances: count, difference: undefined };
}

/** A view throws at `Object.setPrototypeOf`, as documented. The handler may catch that, and go another way. */
const REFUSED_PROTOTYPE = "a view refuses a new prototype";

function execute({ run }: Subject, world: World): void {
  const traps: ProxyHandler<RawRecord> = TrackedRecord.prototype;
  traps.setPrototypeOf = (target, prototype) => {
    world.trace.push(REFUSED_PROTOTYPE);
    return REFUSING_TRAPS.setPrototypeOf?.(target, prototype) ?? false;
  };
  try {
    withMutedSinks(() => run(world, world.deployment));
  } catch (error) {
    world.trace.push(`the run ends: ${String(error)}`); // for example, because a durable field is an alias
  } finally {
    Object.assign(traps, REFUSING_TRAPS);
  }
}

function findDifference(untracked: readonly string[], tracked: readonly string[]): string | undefined {
  const longer = untracked.length > tracked.length ? untracked : tracked;
  const at = longer.findIndex((_, index) => untracked[index] !== tracked[index]);
  if (at < 0 || tracked[at] === REFUSED_PROTOTYPE) return undefined;
  const before = untracked.slice(Math.max(0, at - 3), at).map((event) => `  both:     ${event}`);
  return [
    `event ${String(at)}`,
    ...before,
    `  untracked: ${untracked[at] ?? ""}`,
    `  tracked: ${tracked[at] ?? ""}`,
  ].join("\n");
}
