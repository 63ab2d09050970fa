/** Measures a hand-written leader as Riven's processes are measured: saturated, on a core of its own, and in turns with them. */
import { spawn, type ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { chooseCores, nodeOn } from "../../tools/performance/measure/cores.ts";
import type { ReplayedCost } from "../../tools/performance/measure/measurements.ts";
import type { Turns } from "../../tools/performance/measure/turns.ts";
import { issueCertificate } from "./certificate.ts";
import type { Order, Usage } from "./child.ts";
import type { FormatName } from "./formats.ts";
import type { Ports, ProtocolName } from "./leaders.ts";
import type { Load } from "./standIns.ts";

const WARM_UP_COMMANDS = 200_000;
/** A replay takes at least as many turns. */
const TURNS = 24;
const COMMANDS_PER_TURN = 20_000;

export interface HandWritten {
  readonly protocol: ProtocolName;
  readonly format: FormatName;
  readonly load: Load;
  readonly usesTls: boolean;
  /** The parent of the log's directory. */
  readonly data: string;
}

export async function measureHandWritten(
  { protocol, format, load, usesTls, data }: HandWritten,
  turns: Turns,
): Promise<ReplayedCost> {
  const directory = mkdtempSync(join(data, "hand-written-"));
  const program = join(directory, "child.mjs");
  // A bundle runs as compiled code would, without the wrappers that tsx puts around functions.
  const entry = fileURLToPath(new URL("./child.ts", import.meta.url));
  await build({
    entryPoints: [entry],
    outfile: program,
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node26",
  });
  const tls = usesTls ? await issueCertificate(directory) : undefined;
  const cores = chooseCores();
  const [leader, standIns] = [launch(program, cores.subject), launch(program, cores.standIns)];
  try {
    const ports = await ask<Ports>(leader, { kind: "serve", protocol, format, data: directory, tls });
    await ask(standIns, { kind: "connect", protocol, format, ports, load, tls });
    await ask(standIns, { kind: "run", commands: WARM_UP_COMMANDS });
    const before = await ask<Usage>(leader, { kind: "usage" });
    let milliseconds = 0;
    for (let turn = 0; turn < TURNS; turn++) {
      await turns.take();
      const begun = performance.now();
      await ask(standIns, { kind: "run", commands: COMMANDS_PER_TURN });
      milliseconds += performance.now() - begun;
    }
    const after = await ask<Usage>(leader, { kind: "usage" });
    const cpu = after.cpu - before.cpu;
    return {
      microseconds: cpu / (TURNS * COMMANDS_PER_TURN),
      utilisation: Math.min(1, cpu / (1000 * milliseconds)),
      messagesPerWrite: (after.messages - before.messages) / (after.writes - before.writes),
    };
  } finally {
    leader.kill();
    standIns.kill();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** A leader that has died leaves its stand-ins waiting. */
const TIMEOUT_MINUTES = 10;

function launch(program: string, core: number | undefined): ChildProcess {
  return spawn(...nodeOn(core, ["--no-memory-reducer", program]), {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
    timeout: TIMEOUT_MINUTES * 60_000,
  });
}

function ask<Answer>(child: ChildProcess, order: Order): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const fail = (): void => reject(new Error("A process of the hand-written protocol has ended."));
    child.once("exit", fail).once("message", (answer: Answer) => {
      child.off("exit", fail);
      resolve(answer);
    });
    child.send(order);
  });
}
