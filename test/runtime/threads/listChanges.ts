/** An application that runs a service and a system, and prints what differs in its process from before. */
import { mkdtempSync, rmSync } from "node:fs";
import { once } from "node:events";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { service, start, stop } from "riven/runtime";
import { Client, Leader } from "../../../samples/voting/protocol.ts";
import rewritten from "../../../samples/voting/rewritten/index.ts";
import system from "../../../samples/voting/run.ts";
import { Bank, LIMITS, Overdrawn } from "./bank/services.ts";

type Facts = ReadonlyMap<string, readonly unknown[]>;

const STREAMS = { stdout: process.stdout, stderr: process.stderr };
const modes: unknown[] = [];
for (const stream of Object.values(STREAMS))
  Reflect.set(Reflect.get(stream, "_handle") as object, "setBlocking", (mode: boolean) => modes.push(mode));

/** Describes each global, its prototype and their members, and the same for the classes and constants of the roles. */
function describeProcess(): Facts {
  const facts = new Map<string, readonly unknown[]>();
  const describe = (path: string, object: unknown): void => {
    if (Object(object) !== object) return;
    facts.set(path, [Object.getPrototypeOf(object), Object.isExtensible(object)]);
    for (const key of Reflect.ownKeys(object as object))
      facts.set(`${path}.${String(key)}`, Object.values(Object.getOwnPropertyDescriptor(object, key) ?? {}));
  };
  // Node defines some globals when they are first read.
  const globals = Object.getOwnPropertyNames(globalThis).map((name) => [name, Reflect.get(globalThis, name)] as const);
  for (const [name, value] of [...globals, ...Object.entries({ Bank, LIMITS, Overdrawn, Leader })]) {
    if (value !== process) describe(name, value);
    describe(`${name}.prototype`, Reflect.get(Object(value) as object, "prototype"));
  }
  for (const [name, emitter] of Object.entries<NodeJS.EventEmitter>({ ...STREAMS, process }))
    for (const event of emitter.eventNames()) facts.set(`${name} on ${String(event)}`, emitter.listeners(event));
  for (const [name, stream] of Object.entries(STREAMS)) facts.set(`${name}.write`, [Reflect.get(stream, "write")]);
  return facts.set("modes", [...modes]);
}

/** Node connects the output of any worker to that of the process, with listeners that have the same code each time. */
async function listenersOfNode(): Promise<ReadonlySet<string>> {
  const worker = new Worker("", { eval: true, execArgv: [] });
  const listeners = [...describeProcess()].filter(([name]) => name.startsWith("stderr on"));
  await once(worker, "exit");
  return new Set(listeners.flatMap(([, functions]) => functions.map(String)));
}

const ofNode = await listenersOfNode();
const before = describeProcess();

function listChanges(): readonly string[] {
  const now = describeProcess();
  const read = (facts: Facts, name: string): readonly unknown[] =>
    (facts.get(name) ?? []).filter((value) => !(name.includes(" on ") && ofNode.has(String(value))));
  return [...new Set([...before.keys(), ...now.keys()])].filter((name) => {
    const [first, second] = [read(before, name), read(now, name)];
    return first.length !== second.length || first.some((value, index) => !Object.is(value, second[index]));
  });
}

const data = mkdtempSync(join(tmpdir(), "riven-process-"));
const bank = await service(Bank, { data, threads: 1 });
await bank.deposit("ada");
const withService = listChanges();
await stop(bank);
rmSync(data, { recursive: true });
const afterService = listChanges();

const voting = await start({ system, rewritten });
const client = voting.connect(Client);
const propose = (id: string): Promise<unknown> =>
  client.call(Leader, "leader", "propose", { id, payload: new Uint8Array(1) }, { answers: ["decided"], by: "id" });
await propose("first");
const withSystem = listChanges();

process.once("uncaughtException", ({ message }) => {
  console.log(JSON.stringify({ withService, afterService, withSystem, afterPatch: message }));
  process.exit();
});
Leader.prototype.propose = () => undefined;
await propose("second");
