/** Runs one sample through a seeded sequence of faults, and checks safety and progress. */
import { writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import { connect } from "riven/runtime";
import { nodeOfProcess, requireProcess, type ClusterProcess } from "../../runtime/tcp/cluster/clusterFile.ts";
import { readJournal } from "../../runtime/parts/durable/durability/readJournal.ts";
import { initCluster, queryCluster, type ProcessStatus } from "../../runtime/tcp/process/operator.ts";
import { historyInvariants } from "../../runtime/system/invariants.ts";
import type { LogRecord } from "../../samples/twopc/protocol.ts";
import { createBundle } from "../../plugin/link/linkServer.ts";
import { issueCertificates } from "../../tools/cluster/deploy/issueCertificates.ts";
import { planCluster } from "../../tools/cluster/deploy/planCluster.ts";
import { CRASHES, drawSchedule, type Fault, type Injection, type Round, type ScheduleOptions } from "./schedule.ts";
import { hostOf, Testbed } from "./testbed.ts";
import { runWorker, Session, WORKLOADS, type SampleName, type Workload } from "./workloads.ts";

export interface CampaignOptions extends ScheduleOptions {
  readonly sample: SampleName;
  readonly version: "original" | "rewritten";
  /** An empty directory. */
  readonly root: string;
  /** Changes the text of the bundle. */
  readonly plant?: (bundle: string) => string;
  readonly report: (line: string) => void;
}

export interface CampaignResult {
  readonly injected: ReadonlyMap<Fault, number>;
  readonly operations: number;
  /** The number of faults during which progress was required and observed. */
  readonly survived: number;
}

/** A property that the system must have does not hold. Other errors are failures of the test itself. */
export class Violation extends Error {}

const LAYOUTS = {
  paxos: { partitions: 1 },
  twopc: { partitions: 2, processes: 3 },
  "lock-server": { partitions: 2, processes: 3 },
  ledger: { partitions: 2, processes: 3 },
  credits: { partitions: 2, processes: 3 },
  leases: { partitions: 2, processes: 3 },
};
/** The nodes without any one of which the sample must make progress. */
const DISPENSABLE = {
  paxos: /./,
  twopc: /^$/,
  "lock-server": /^Directory\//,
  ledger: /^$/,
  credits: /^$/,
  leases: /^$/,
};
/** The samples that answer every call unless a process crashes. In the others, a failover or a timeout may discard one. */
const LOSSLESS: readonly SampleName[] = ["twopc", "ledger", "credits", "leases"];
/** A clock only jumps ahead, because one that goes back would break the invariants of the original too. */
const SKEW_MILLISECONDS = 5000;
const PATIENCE_SECONDS = 30;
const WORKERS = 3;

export async function runCampaign(options: CampaignOptions): Promise<CampaignResult> {
  const { sample, root } = options;
  const workload: Workload = WORKLOADS[sample];
  const { program, folder = join("samples", sample) } = workload;
  const rewritten = planCluster(program, { ...LAYOUTS[sample] });
  const original = { system: { ...program.system, schema: program.rewritten?.schema } };
  const planned = options.version === "rewritten" ? rewritten : planCluster(original, {});
  const file = {
    ...planned,
    processes: planned.processes.map((one, index) => ({ ...one, address: `${hostOf(index)}:7400` })),
  };
  writeFileSync(join(root, "riven.cluster.json"), JSON.stringify(file));
  await issueCertificates(file, { directory: join(root, "certs"), clients: ["Client/test"] });
  const { text, build } = await createBundle({
    modulePath: resolve(folder, "run.ts"),
    rewrittenPath: resolve(folder, "rewritten/index.ts"),
    schema: program.rewritten?.schema,
    tsconfig: resolve("tsconfig.json"),
  });
  const planted = options.plant?.(text) ?? text;
  writeFileSync(join(root, "bundle.mjs"), planted);
  writeFileSync(join(root, "upgraded.mjs"), planted.replace(build, "upgraded"));
  const testbed = new Testbed(root, file);
  await testbed.create();
  const campaign = new Campaign(options, testbed);
  try {
    return await campaign.run(workload, drawSchedule(rewritten, options));
  } finally {
    await campaign.close();
    await testbed.destroy();
  }
}

class Campaign {
  readonly #options: CampaignOptions;
  readonly #testbed: Testbed;
  readonly #session = new Session();
  readonly #operator;
  readonly #closers: (() => Promise<void>)[] = [];
  readonly #injected = new Map<Fault, number>();
  readonly #upgraded = new Set<string>();
  #survived = 0;

  constructor(options: CampaignOptions, testbed: Testbed) {
    this.#options = options;
    this.#testbed = testbed;
    this.#operator = { cluster: testbed.file, tls: join(options.root, "certs/operator") };
  }

  async run(workload: Workload, rounds: readonly Round[]): Promise<CampaignResult> {
    const [testbed, session, { root }] = [this.#testbed, this.#session, this.#options];
    for (const name of testbed.names) testbed.start(name);
    await this.#eventually("the processes listen", () => initCluster(this.#operator).then(Boolean, () => false));
    await this.#recovered();
    const workers: Promise<void>[] = [];
    for (let n = 1; n <= WORKERS; n++) {
      const tls = join(root, "certs/Client/test");
      const client = await connect(workload.role, {
        ...workload.program,
        cluster: testbed.file,
        tls,
        id: `test~${String(n)}`,
      });
      this.#closers.push(() => client.close());
      workers.push(runWorker(workload, client, session));
    }
    await this.#progress("at the start");
    for (const [index, round] of rounds.entries()) await this.#round(index + 1, round);
    session.isOver = true;
    let isDone = false;
    void Promise.all(workers).then(() => (isDone = true));
    await this.#eventually("the final reads complete", () => isDone);
    await this.#check(workload);
    return { injected: this.#injected, operations: session.completed, survived: this.#survived };
  }

  async close(): Promise<void> {
    this.#session.isOver = this.#session.isAbandoned = true;
    await Promise.all(this.#closers.map((close) => close()));
  }

  /** Returns the process that stands for one of the rewritten system. */
  #nameOf(process: ClusterProcess): string {
    if (this.#options.version === "rewritten") return process.name;
    return this.#testbed.names.find((name) => this.#nodeOf(name) === nodeOfProcess(process)) as string;
  }

  #nodeOf(name: string): string {
    return nodeOfProcess(requireProcess(this.#testbed.file, name));
  }

  /** Injects one fault, or two at once, and heals them. */
  async #round(number: number, { injections, milliseconds }: Round): Promise<void> {
    const { sample, report } = this.#options;
    const [{ fault, victim }, second] = injections;
    const faults = injections.map((one) => `${one.fault} ${this.#nameOf(one.victim)}`);
    const what = `${faults.join(" and ")} for ${String(milliseconds)} ms`;
    report(`${String(number)}: ${what}`);
    const crashed = injections.filter((one) => CRASHES.some((crash) => crash === one.fault));
    const isLossless = fault === "reset" || (crashed.length === 0 && LOSSLESS.includes(sample));
    if (isLossless) await this.#bePatient();
    for (const one of crashed) this.#session.recoveredAt.set(nodeOfProcess(one.victim), Infinity);
    const heals = [];
    for (const injection of injections) heals.push(await this.#inject(injection));
    await elapse(milliseconds);
    if (second === undefined && milliseconds > 1000 && DISPENSABLE[sample].test(nodeOfProcess(victim))) {
      await this.#progress(`during ${what}`);
      this.#survived++;
    }
    for (const heal of heals) await heal();
    await this.#recovered();
    for (const one of crashed) this.#session.recoveredAt.set(nodeOfProcess(one.victim), performance.now());
    await this.#progress(`after ${what}`);
    const { broken } = this.#session;
    if (broken !== undefined) throw new Violation(`After ${what}, this did not hold: ${broken}.`);
    if (isLossless) await this.#requireNoLoss(what);
  }

  /** Returns the function that heals the fault. */
  async #inject({ fault, victim, peer }: Injection): Promise<() => unknown> {
    const name = this.#nameOf(victim);
    const testbed = this.#testbed;
    const siblings = testbed.names.filter((one) => this.#nodeOf(one) === this.#nodeOf(name));
    const terminate = async (one: string): Promise<void> => {
      const code = await testbed.end(one, "SIGTERM");
      if (code !== 0) throw new Violation(`${one} exited with ${String(code)} after SIGTERM.`);
    };
    this.#injected.set(fault, (this.#injected.get(fault) ?? 0) + 1);
    testbed.note(name, fault);
    switch (fault) {
      case "kill":
        await testbed.end(name, "SIGKILL");
        return () => testbed.start(name);
      case "terminate":
        await terminate(name);
        return () => testbed.start(name);
      case "stop":
        testbed.signal(name, "SIGSTOP");
        return () => testbed.signal(name, "SIGCONT");
      case "isolate":
      case "deafen":
      case "mute":
        await testbed.block(
          name,
          fault === "isolate" ? ["input", "output"] : [fault === "deafen" ? "input" : "output"],
        );
        return () => testbed.unblock(name);
      case "cut":
        // The original has no link between siblings, so blocking its own address does nothing.
        await testbed.block(name, ["input", "output"], [this.#nameOf(peer)]);
        return () => testbed.unblock(name);
      case "stalled disk":
        testbed.machineOf(name).stallDisk(true);
        return () => testbed.machineOf(name).stallDisk(false);
      case "skewed clock":
        testbed.machineOf(name).advanceClock(SKEW_MILLISECONDS);
        return () => undefined;
      case "reset":
        // Packets are dropped first, so that the connections hold undelivered data.
        await testbed.block(name, ["input"]);
        await elapse(150);
        await testbed.reset(name);
        await testbed.unblock(name);
        return () => undefined;
      case "full disk": {
        const free = testbed.fillDisk(name);
        return async () => {
          const code = free();
          if (code !== null && code !== 1) throw new Violation(`${name} exited with ${String(code)} on a full disk.`);
          await testbed.end(name, "SIGKILL");
          testbed.start(name);
        };
      }
      case "lost disk": {
        await testbed.end(name, "SIGKILL");
        const restore = testbed.emptyDisk(name);
        testbed.start(name);
        return async () => {
          await testbed.end(name, "SIGKILL");
          restore();
          testbed.start(name);
        };
      }
      case "upgrade": {
        // The first process waits, because its siblings still run another build.
        const bundle = this.#upgraded.delete(this.#nodeOf(name)) ? "bundle.mjs" : "upgraded.mjs";
        if (bundle === "upgraded.mjs") this.#upgraded.add(this.#nodeOf(name));
        const upgrade = (one: string): Promise<void> => terminate(one).then(() => testbed.start(one, bundle));
        await upgrade(name);
        return () => Promise.all(siblings.filter((one) => one !== name).map(upgrade));
      }
    }
  }

  /** Makes the workers wait for every answer without sending again, so that a lost message shows. */
  async #bePatient(): Promise<void> {
    await elapse(1000); // the clients reconnect after an earlier fault
    await this.#progress("before a fault");
    this.#session.isPatient = true;
    await elapse(100);
  }

  async #requireNoLoss(what: string): Promise<void> {
    const session = this.#session;
    session.isPatient = false;
    await this.#eventually("the patient calls end", () => session.patientCalls === 0);
    if (session.unanswered > 0)
      throw new Violation(`${String(session.unanswered)} calls were never answered after ${what}.`);
  }

  async #eventually(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    const end = performance.now() + PATIENCE_SECONDS * 1000;
    while (!(await holds())) {
      const [exit] = this.#testbed.unexpectedExits;
      if (exit !== undefined) throw new Violation(`${exit}.`);
      if (performance.now() > end)
        throw new Violation(`It did not happen within ${String(PATIENCE_SECONDS)} s that ${what}.`);
      await elapse(200);
    }
  }

  #progress(when: string): Promise<void> {
    const goal = this.#session.completed + 2 * WORKERS;
    return this.#eventually(`operations complete ${when}`, () => this.#session.completed >= goal);
  }

  #recovered(): Promise<void> {
    const isHealthy = (one: ProcessStatus): boolean => one.state === "running" && one.disconnected.length === 0;
    const { cluster } = this.#operator;
    let unhealthy: readonly ProcessStatus[] = [];
    // Each query is a TLS handshake in the process that also runs the clients, so the whole cluster is asked only when the
    // stragglers have recovered.
    const isRecovered = async (): Promise<boolean> => {
      const stragglers = cluster.processes.filter(({ name }) => name === unhealthy[0]?.name);
      if (stragglers.length > 0) {
        const statuses = await queryCluster({ ...this.#operator, cluster: { ...cluster, processes: stragglers } });
        if (!statuses.every(isHealthy)) return ((unhealthy = statuses), false);
      }
      unhealthy = (await queryCluster(this.#operator)).filter((one) => !isHealthy(one));
      return unhealthy.length === 0;
    };
    return this.#eventually("every process is running and connected", isRecovered).catch((error: unknown) => {
      if (error instanceof Violation)
        error.message += ` The load average is ${loadavg()[0]?.toFixed(1) ?? ""}. ${JSON.stringify(unhealthy[0])}`;
      throw error;
    });
  }

  async #check({ program }: Workload): Promise<void> {
    const { history } = this.#session;
    const broken = historyInvariants(program.system).find(({ holds }) => !holds(history))?.name ?? this.#session.broken;
    if (broken !== undefined) throw new Violation(`This did not hold: ${broken}.`);
    await Promise.all(this.#testbed.names.map((name) => this.#testbed.end(name, "SIGKILL")));
    if (this.#options.sample !== "twopc") return;
    const component = this.#options.version === "rewritten" ? "acker" : "main";
    const decided = history.filter(({ kind, message }) => kind === "received" && message === "decided");
    const commits = decided
      .map(({ payload }) => payload as { id: string; committed: boolean })
      .filter(({ committed }) => committed);
    for (const id of this.#testbed.file.roles["Participant"]?.nodes ?? []) {
      const records = this.#testbed.file.processes.flatMap(({ name }) =>
        [0, 1].flatMap((partition) =>
          readJournal(this.#testbed.dataOf(name), { role: "Participant", id, component, partition }, "log"),
        ),
      ) as LogRecord[];
      const logged = (state: string): ReadonlySet<string> =>
        new Set(records.filter((one) => one.state === state).map((one) => one.id));
      const [committed, aborted] = [logged("committed"), logged("aborted")];
      const lost = commits.find((commit) => !committed.has(commit.id) || aborted.has(commit.id));
      if (lost !== undefined) throw new Violation(`${id} has not logged the acknowledged commit of ${lost.id}.`);
    }
  }
}
