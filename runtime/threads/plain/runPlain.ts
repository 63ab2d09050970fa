/** The code of a worker thread of a plain service. The program that plugin/link/entries.ts writes calls it. */
import { once } from "node:events";
import { setTimeout as elapse } from "node:timers/promises";
import { ambient } from "../../../decorators/ambient.ts";
import { ALL_INITIAL_TIMERS } from "../../../decorators/conventions.ts";
import type { PlainService } from "../../../decorators/plainService.ts";
import { protectBuiltIns } from "../../host/builtIns.ts";
import { lookaheadSourceOf, OPEN_LOOKAHEAD, type Lookahead } from "../../host/interfaces/lookahead.ts";
import { Callbacks } from "../../parts/callbacks/callbacks.ts";
import { digestsOfConstants } from "../../state/constants/digests.ts";
import { guardCode } from "../../state/constants/guardCode.ts";
import { describeError } from "../../system/errors.ts";
import { DRAIN_MILLISECONDS } from "../../system/lifetime.ts";
import { inEmptyContext, nextTurn } from "../../wire/asyncContext.ts";
import { rateLimited } from "../../wire/log.ts";
import { Backlogs } from "../backlogs.ts";
import { describeBuiltIns } from "../describeBuiltIns.ts";
import { chargeOf, FrameLinks } from "../frameLinks.ts";
import { finishing, WorkerControl, type WorkerActions } from "../workerControl.ts";
import type { PlainData } from "../workerProtocol.ts";
import { CallRunner, METHOD_SCOPE } from "./callRunner.ts";
import { withInputs } from "./constructorInputs.ts";
import { describePlain, type PlainDescription } from "./describePlain.ts";
import { CALL, EntryWriter, readEntries, type Entry } from "./entries.ts";
import { EntryQueue } from "./entryQueue.ts";
import { hasWorkBeside } from "./eventLoop.ts";
import { PlainInstance, type InstanceOptions } from "./instance.ts";
import { NativeWork } from "./nativeWork.ts";
import { WorkerEnd } from "./workerEnd.ts";

/** The parts of a thread. */
interface Thread {
  readonly control: WorkerControl<PlainData>;
  readonly description: PlainDescription;
  readonly queue: EntryQueue;
  readonly native: NativeWork;
  readonly end: WorkerEnd;
  readonly callbacks: Callbacks;
  readonly instance: PlainInstance;
  readonly runner: CallRunner;
}

export async function runPlain(service: PlainService): Promise<void> {
  const control = new WorkerControl<PlainData>();
  const description = describePlain(service);
  const { name, role, version, constants } = description;
  await control.inspect();
  const [first] = control.setup.ports;
  const [recorded] =
    service.sharesInputs === true && first !== undefined ? ((await once(first, "message")) as unknown[][]) : [];
  const thread = assemble(control, description, recorded);
  thread.queue.open(thread.runner, openLookahead(thread));
  if (service.isWhole === true) control.warnOfIdlePredictors(name, role);
  const keySettings = description.keyInputs.pack();
  control.serve(
    { version, values: digestsOfConstants(constants), builtIns: describeBuiltIns(), keySettings },
    actionsOf(thread),
  );
}

/** @param recorded The inputs of the first thread's constructor. */
function assemble(
  control: WorkerControl<PlainData>,
  description: PlainDescription,
  recorded: readonly unknown[] | undefined,
): Thread {
  const { setup, noteMethod } = control;
  const { system, thread, ports } = setup;
  const { name, methods, constants, packing, roleSchema: schema, callsBack } = description;
  const partitions = ports.length - 1;
  const backlogs = new Backlogs(ports.length, setup.backlogs);
  const log = rateLimited(control.log, "Further failures are not logged.");
  const report = (error: unknown): void =>
    log(`${name}: a continuation failed. ${(error instanceof Error && error.stack) || describeError(error).message}`);
  const crash = (error: Error): void => {
    queue.close();
    inEmptyContext(() =>
      nextTurn(() => {
        throw error;
      }),
    );
  };
  const links = new FrameLinks({
    ports,
    backlogs,
    createWriter: (post) => new EntryWriter(post),
    onFrame(frame, attachments) {
      const entries = readEntries(frame, attachments);
      queue.push(entries, chargeOf(frame, entries.length, attachments));
    },
  });
  const queue: EntryQueue = new EntryQueue({ thread, backlogs, links });
  const native = new NativeWork();
  native.catchUncaught(report);
  const end = new WorkerEnd({ description, links, main: partitions, native, wake: queue.wake });
  const link = { schema, packing, instance: thread, instances: partitions, send: end.send, report };
  const callbacks = new Callbacks({ ...link, isBusy: () => false });
  const watch = guardCode({ constants, frozenRoles: [] });
  const instance = construct(control, native, recorded, {
    description,
    configuration: system.configuration,
    partition: thread,
    partitions,
    callbacks,
    sendPart: (part) => end.sendPart(part),
    markRound: (position) => end.markRound(position),
    crash,
  });
  const runner = new CallRunner({ methods, instance, native, end, callsBack, watch, noteMethod, crash });
  return { control, description, queue, native, end, callbacks, instance, runner };
}

function construct(
  { noteMethod, setup }: WorkerControl<PlainData>,
  native: NativeWork,
  recorded: readonly unknown[] | undefined,
  options: InstanceOptions,
): PlainInstance {
  protectBuiltIns();
  noteMethod(ALL_INITIAL_TIMERS);
  ambient.scope = METHOD_SCOPE;
  try {
    const create = (): PlainInstance => native.run(undefined, (given) => new PlainInstance(given), options);
    if (options.description.service.sharesInputs !== true) return create();
    const { instance, inputs } = withInputs(recorded, create);
    if (setup.thread === 0) for (const port of setup.ports.slice(1, -1)) port?.postMessage(inputs);
    return instance;
  } finally {
    ambient.scope = globalThis;
    noteMethod(undefined);
  }
}

function openLookahead({ control, description, queue, instance, runner }: Thread): Lookahead<Entry> | undefined {
  return lookaheadSourceOf(description.role)?.[OPEN_LOOKAHEAD]<Entry>({
    state: instance.object,
    configuration: control.setup.system.configuration,
    threads: control.setup.threads,
    log: control.log,
    methodOf: ({ kind, index }) => (kind === CALL ? description.methods[index]?.name : undefined),
    argumentsOf: (entry) => (runner.isExpired(entry) ? undefined : instance.argumentsOf(entry)),
    wake: queue.wake,
  });
}

function actionsOf({ control, queue, native, end, callbacks, runner }: Thread): WorkerActions {
  const ownPorts = [control.main, ...control.setup.ports.filter((port) => port !== undefined)];
  const hasUnfinishedWork = (): boolean => queue.depth > 0 || end.hasOpenRequests || native.hasResources;
  const hasUnlistedWork = async (): Promise<boolean> => {
    const timers = native.listTimers();
    return timers !== undefined && (await hasWorkBeside([...ownPorts, ...timers]));
  };
  const isWaiting = (): boolean => queue.depth + runner.open > 0 || end.hasOpenRequests || native.waitsForFile;
  const drain = async (): Promise<void> => {
    const limit = performance.now() + DRAIN_MILLISECONDS;
    do await elapse(10);
    while (isWaiting() && performance.now() < limit);
  };
  return {
    start: () => (callbacks.start(), undefined),
    finish: finishing(drain, () => native.listDue(), hasUnlistedWork),
    settle: () => undefined,
    stop() {
      const dropsWork = hasUnfinishedWork();
      end.close();
      queue.close();
      return dropsWork;
    },
    prepareExit: async () => hasUnfinishedWork() || (await hasUnlistedWork()) || hasUnfinishedWork(),
  };
}
