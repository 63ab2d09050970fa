/** Runs a protocol with compiled code and with the membrane, and compares the two executions. */
import { buildSync } from "esbuild";
import * as testing from "riven/testing";
import { withMutedSinks } from "../../decorators/sink.ts";
import { compileHotPath, type HotPath } from "../../plugin/emit/compiled/compileHotPath.ts";
import { openInMemory } from "../support/openInMemory.ts";
import { readProtocol } from "../../plugin/frontend/read/readProtocol.ts";
import { compileProject, hotPathOf } from "../../plugin/pipeline.ts";
import * as compiledCode from "../../runtime/compiled/compiledCode.ts";
import { deploy, type Deployment } from "../../runtime/system/deployment.ts";
import {
  instances,
  passiveDriver,
  type NodeClass,
  type RewrittenSystem,
  type SystemDefinition,
} from "../../runtime/system/system.ts";
import { encodePayload } from "../../runtime/wire/codec/payloadEncoder.ts";
import { bindModule } from "../../tools/loader/bindModule.ts";
import { payloadOf } from "../fuzz/grammar/instance.ts";
import { CLIENTS, type FuzzedProgram } from "../fuzz/grammar/printProgram.ts";
import { ModulesInMemory } from "../fuzz/inMemory.ts";
import { FAULT_MODULE, FaultPoints, withFaultPoints } from "./faultPoints.ts";
import { World } from "./world.ts";

type Texts = { readonly [path: string]: string };

export interface Subject {
  readonly sources: Texts;
  /** The compiled modules, which replace those of `sources`. */
  readonly compiled: Texts;
  readonly classes: HotPath["classes"];
  /** Injects no exceptions. With them, the activation that the host repeats on the membrane nearly always fails. */
  readonly isFaultless?: boolean;
  readonly deployments: (modules: ModulesInMemory) => readonly Deployment[];
  readonly run: (world: World, deployment: Deployment) => void;
}

export interface Comparison {
  /** The first event on which the executions differ. */
  readonly difference: string | undefined;
  /** The number of instances that ran compiled code, and of the exceptions that were injected into them. */
  readonly instances: number;
  readonly faults: number;
  /** How often one of them changed to the membrane. */
  readonly left: number;
}

/** A protocol with a `run.ts`, as written and rewritten. A refused plan is forced, so that the ownership check has work. */
export function protocolSubject(files: Texts, steps: number): Subject {
  const open = openInMemory(Object.fromEntries(Object.entries(files).filter(([path]) => path !== "run.ts")));
  const result = compileProject(open, { forceUnsafe: "checked", typeCheckOutput: false });
  const emitted = result.files.filter(({ path }) => !path.endsWith(".map")).map(({ path, text }) => [path, text]);
  return {
    ...textsOf(hotPathOf(open, result), open.root),
    sources: { ...files, ...(Object.fromEntries(emitted) as Texts) },
    deployments: (modules) => {
      const system = { ...(modules.loadDefault("run.ts") as SystemDefinition), schema: result.schema };
      const rewrites = result.plans.length === 0 ? [] : [modules.loadDefault("rewritten/index.ts") as RewrittenSystem];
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

/** A role from the grammar of the core's fuzzer. If `isDurable` is set, so are its fields. */
export function programSubject({ source: written, messages }: FuzzedProgram, isDurable: boolean): Subject {
  const durable = written.replace(/^private (\w+(?::[^\n(]*)? = )/gm, "@Durable() private $1");
  const source = isDurable ? durable.replace("import { ", "import { Durable, ") : written;
  const open = openInMemory({ "protocol.ts": source });
  const hotPath = compileHotPath(open, { protocol: readProtocol(open), rewrite: { roles: [] }, files: [], folder: "" });
  return {
    ...textsOf(hotPath, open.root),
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
          world.deliver(server, { handler: message.handler, from, payload: encodePayload(payloadOf(message)) });
        }
      }
    },
  };
}

function textsOf({ modules, classes }: HotPath, root: string): Pick<Subject, "compiled" | "classes"> {
  const texts = modules.flatMap(({ path, text }) => (text === undefined ? [] : [[path.slice(root.length + 1), text]]));
  return { classes, compiled: Object.fromEntries(texts) as Texts };
}

/** @param runtime Replaces the module that compiled code imports. */
export function compare(subject: Subject, seeds: readonly number[], runtime: object = compiledCode): Comparison {
  const total = { difference: undefined, instances: 0, faults: 0, left: 0 };
  if (Object.keys(subject.compiled).length === 0) return total;
  for (const seed of seeds) {
    // Each run gets its own modules, because their constants may be objects.
    const points = new FaultPoints(subject.isFaultless);
    const load = (texts: Texts): readonly Deployment[] => {
      const files = Object.entries(texts).map(([path, text]) => [path, prepare(path, text)] as const);
      const packages = { [FAULT_MODULE]: points, "riven:compiled": runtime, "riven/testing": testing };
      return subject.deployments(new ModulesInMemory(files, packages));
    };
    const plain = load(subject.sources);
    for (const [index, deployment] of load({ ...subject.sources, ...subject.compiled }).entries()) {
      const compiled = execute(subject, new World(deployment, points, seed), deployment);
      const other = plain[index] ?? deployment;
      const membrane = execute(subject, new World(other, points, seed, compiled.compiled), other);
      if (membrane.compiled.size > 0) throw new Error("The source has run as compiled code.");
      total.instances += compiled.compiled.size;
      total.faults += compiled.faults;
      total.left += compiled.left;
      const difference = findDifference(compiled.trace, membrane.trace);
      if (difference !== undefined) return { ...total, difference: `seed ${String(seed)}, ${difference}` };
    }
  }
  return total;
}

const prepared = new Map<string, string>();

function prepare(path: string, text: string): string {
  if (prepared.size > 100) prepared.clear();
  const withPoints = prepared.get(text) ?? withFaultPoints(text);
  if (!prepared.has(text)) prepared.set(text, bindModule(withPoints, `/${path}`, { buildSync })?.code ?? withPoints);
  return prepared.get(text) ?? withPoints;
}

function execute({ run }: Subject, world: World, deployment: Deployment): World {
  try {
    withMutedSinks(() => run(world, deployment));
  } catch (error) {
    world.trace.push(`the run ends: ${String(error)}`); // for example, because a durable field is an alias
  }
  return world;
}

function findDifference(compiled: readonly string[], membrane: readonly string[]): string | undefined {
  const longer = compiled.length > membrane.length ? compiled : membrane;
  const at = longer.findIndex((_, index) => compiled[index] !== membrane[index]);
  if (at < 0) return undefined;
  const before = compiled.slice(Math.max(0, at - 3), at).map((event) => `  both:     ${event}`);
  return [
    `event ${String(at)}`,
    ...before,
    `  compiled: ${compiled[at] ?? ""}`,
    `  membrane: ${membrane[at] ?? ""}`,
  ].join("\n");
}
