/**
 * Records the inputs of single instances during a run of the whole system, and replays them to one instance alone. Only
 * then does the instance have the heap and the optimized code that it would have in a process of its own.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { deserialize, serialize } from "node:v8";
import type { Deployment, LogicalAddress } from "../../../runtime/index.ts";
import type { RecordedComponent, Replay } from "./measurements.ts";
import { Station, type Input } from "./station.ts";
import { FIRST_MEASURED, steadyRun, type Load } from "./steadyRun.ts";
import { Stopwatch } from "./stopwatch.ts";
import { sum } from "./takeProfile.ts";

interface Recording {
  readonly instance: number;
  readonly windows: RecordedWindow[];
}

interface RecordedWindow {
  /** Each turn stays serialized until it is replayed, so that the recording does not burden the garbage collector. */
  readonly turns: Uint8Array[];
  commands: number;
  received: number;
  sent: number;
  bytes: number;
  /** The instance's time in the recorded run. */
  microseconds: number;
}

/** A message has the sender's number and the payload's length. Most need no other properties. */
type PackedInput = Input | readonly [handler: string, from: number, length: number];

interface PackedTurn {
  readonly now: number;
  readonly inputs: readonly PackedInput[];
  readonly payloads: Uint8Array;
}

/** A replay that sends more or fewer messages than this share of the recorded ones has taken other paths. */
const DIVERGED = 0.05;

/** Writes the recording of each component's busiest partition to its file. */
export function record(deployment: Deployment, load: Load, components: readonly RecordedComponent[]): void {
  const newWindow = (): RecordedWindow => ({ turns: [], commands: 0, received: 0, sent: 0, bytes: 0, microseconds: 0 });
  const partitions = components.map(({ role, node, component }) =>
    deployment.instances
      .filter((one) => one.role === role && one.id === node && one.component === component)
      .map(({ number }): Recording => ({ instance: number, windows: [newWindow()] })),
  );
  const recordings = new Map(partitions.flat().map((recording) => [recording.instance, recording]));
  const numbers = new Map<LogicalAddress, number>(deployment.nodes.map((node) => [node, node.number]));
  const stopwatch = new Stopwatch();
  let window: RecordedWindow | undefined;
  let inputs: Input[] = [];
  steadyRun(deployment, load, {
    beginTurn: ({ host }) => {
      window = recordings.get(host.instance.number)?.windows.at(-1);
      inputs = [];
      stopwatch.lap();
    },
    applied: (_, input) => {
      if (window) inputs.push(input);
    },
    sent: (_, messages) => {
      if (window === undefined) return;
      window.sent += messages.length;
      for (const { payload } of messages) window.bytes += payload.length;
    },
    endTurn: ({ now }) => {
      if (window === undefined || inputs.length === 0) return;
      window.microseconds += stopwatch.lap();
      const messages = inputs.flatMap((input) => (input.kind === "message" ? [input.message] : []));
      window.received += messages.length;
      window.bytes += sum(messages.map(({ payload }) => payload.length));
      window.turns.push(serialize({ ...pack(inputs, numbers), now }));
    },
    endWindow: (commands) => {
      for (const { windows } of recordings.values()) {
        (windows.at(-1) as RecordedWindow).commands = commands;
        windows.push(newWindow());
      }
    },
  });
  for (const [i, { file }] of components.entries()) {
    const received = ({ windows }: Recording): number => sum(windows.map((one) => one.received));
    const busiest = partitions[i]?.toSorted((a, b) => received(b) - received(a))[0] as Recording;
    writeFileSync(file, serialize({ ...busiest, windows: busiest.windows.slice(0, -1) }));
  }
}

function pack(inputs: readonly Input[], numbers: ReadonlyMap<LogicalAddress, number>): Omit<PackedTurn, "now"> {
  const payloads: Uint8Array[] = [];
  const packed = inputs.map((input): PackedInput => {
    if (input.kind !== "message") return input;
    const { handler, from, payload, stamp, round, fragment, ask } = input.message;
    if ((stamp ?? round ?? fragment ?? ask) !== undefined)
      return { kind: "message", message: { handler, from, payload: payload.slice(), stamp, round, fragment, ask } };
    payloads.push(payload);
    return [handler, numbers.get(from) ?? 0, payload.length];
  });
  return { inputs: packed, payloads: Buffer.concat(payloads) };
}

function unpack({ inputs, payloads }: PackedTurn, { nodes, handlers, roles }: Deployment): readonly Input[] {
  // Names and addresses are shared objects, as they are in the frames that a link decodes.
  const names = new Map(handlers.map((name) => [name, name]));
  let offset = payloads.byteOffset;
  return inputs.map((input): Input => {
    if ("kind" in input) {
      if (input.kind !== "message") return input;
      const { from, handler } = input.message;
      const node = roles.get(from.role)?.instances.get(from.id)?.[0]?.[0]?.node ?? from;
      return { kind: "message", message: { ...input.message, handler: names.get(handler) ?? handler, from: node } };
    }
    const [handler, from, length] = input;
    const payload = new Uint8Array(payloads.buffer, offset, length);
    offset += length;
    return {
      kind: "message",
      message: { handler: names.get(handler) ?? handler, from: nodes[from] as LogicalAddress, payload },
    };
  });
}

export function replay(deployment: Deployment, file: string): Replay {
  const { instance, windows } = deserialize(readFileSync(file)) as Recording;
  let [sent, now] = [0, 0];
  const station = new Station(deployment, deployment.instances[instance] as Deployment["instances"][number], {
    now: () => now,
    emit: (messages) => void (sent += messages.length),
    onProblem: () => undefined,
  });
  const stopwatch = new Stopwatch();
  const times = windows.map(({ turns, commands }) => {
    let microseconds = 0;
    for (const turn of turns) {
      const packed = deserialize(turn) as PackedTurn;
      const inputs = unpack(packed, deployment);
      now = packed.now;
      stopwatch.lap();
      for (const input of inputs) station.apply(input);
      station.endTurn();
      microseconds += stopwatch.lap();
    }
    return microseconds / commands;
  });
  const recorded = sum(windows.map((window) => window.sent));
  // Code that the runtime does not control, such as a library with its own clock, can behave differently.
  const isFaithful = Math.abs(sent - recorded) <= DIVERGED * recorded;
  const measured = windows.slice(FIRST_MEASURED);
  const perCommand = (count: (window: RecordedWindow) => number): number =>
    sum(measured.map(count)) / sum(measured.map(({ commands }) => commands));
  return {
    windows: isFaithful ? times.slice(FIRST_MEASURED) : measured.map((one) => one.microseconds / one.commands),
    isFaithful,
    records: station.counts.records / sum(windows.map(({ commands }) => commands)),
    messages: perCommand((window) => window.sent + window.received),
    bytes: perCommand((window) => window.bytes),
  };
}
