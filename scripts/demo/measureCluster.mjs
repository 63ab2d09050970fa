/**
 * Runs the original and the rewritten notary as real processes, and prints their results as JSON. Both stay up and take short turns
 * under the same load, because the speed of a shared machine can change by half within seconds.
 * Arguments: the protocol's folder, and the seconds to measure each version.
 */
import { resolve } from "node:path";
import { bundleProgram } from "../../dist/tools/cli/clusterOptions.js";
import { importUserModule } from "../../dist/tools/cli/importUserModule.js";
import { loadSystem } from "../../dist/tools/cli/loadModules.js";
import { ClusterUnderLoad } from "../../dist/tools/cluster/local/clusterUnderLoad.js";

const [CLIENTS, IN_FLIGHT, TURNS] = [4, 128, 8];
/** In seconds. The queues fill before a window, and drain after it. */
const [WARM_UP, FILL, DRAIN] = [2, 0.1, 0.15];

const [folder, seconds] = [resolve(process.argv[2]), Number(process.argv[3])];
const io = { cwd: process.cwd(), importModule: importUserModule, err: (text) => process.stderr.write(text) };
const { system, rewritten } = await loadSystem(folder, io);

async function takeTurn(running) {
  running.load({ kind: "closed", inflight: IN_FLIGHT });
  await running.elapse(FILL);
  const window = await running.measure(seconds / TURNS);
  running.load({ kind: "closed", inflight: 0 });
  await running.elapse(DRAIN);
  return window;
}

function total(windows) {
  const sum = (count) => windows.reduce((before, window) => before + count(window), 0);
  // A busy process has a longer window than the clients.
  const cpuOf = (window) =>
    window.seconds * window.processes.reduce((before, own) => before + own.cpuMicroseconds / own.seconds, 0);
  return {
    partitions: windows[0].protocolProcesses,
    commands: sum(({ commands }) => commands),
    seconds: sum((window) => window.seconds),
    cpuSeconds: sum(cpuOf) / 1e6,
  };
}

const { text: bundle } = await bundleProgram(folder, io, { system, rewritten }, {});
const common = { bundle, clients: CLIENTS, inflight: IN_FLIGHT / CLIENTS };
const systems = [];
try {
  for (const version of [{}, { rewritten }])
    systems.push(await ClusterUnderLoad.start(system, { ...common, ...version }));
  await systems[0].elapse(WARM_UP);
  for (const running of systems) running.load({ kind: "closed", inflight: 0 });
  await systems[0].elapse(2 * DRAIN);
  const windows = systems.map(() => []);
  for (let turn = 0; turn < TURNS; turn++)
    for (const [i, running] of systems.entries()) windows[i].push(await takeTurn(running));
  console.log(JSON.stringify(windows.map(total)));
} finally {
  await Promise.all(systems.map((running) => running.stop()));
}
