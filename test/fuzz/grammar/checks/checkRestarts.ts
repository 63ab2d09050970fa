/** Restarts a role from the real log before every message. If its sends change, the compiler must have predicted that. */
import { openInMemory } from "../../../support/openInMemory.ts";
import { readProtocol } from "../../../../plugin/frontend/read/readProtocol.ts";
import type { Role } from "../../../../plugin/model/protocol.ts";
import { guardAliases } from "../../../../runtime/parts/durable/durability/aliases.ts";
import { DurableState } from "../../../../runtime/parts/durable/durability/durableState.ts";
import { FieldSlot } from "../../../../runtime/state/changes.ts";
import { continues } from "../continuations.ts";
import { Instance, type Engine, type Loaded, type Observed, type Step } from "../instance.ts";
import { fileOf, printMessage, type FuzzedProgram } from "../printProgram.ts";
import type { Count, Fault } from "../report.ts";

/** Matches the fields that are not a part of the runtime, a function or a parameter. */
const FIELD = /^private (?:readonly )?(?!clients|trail|alarms|node|ticker|read\b)(\w+)(?=: | = )/gm;

/** @param distort Seeds a fault in the result of the analysis. */
export function checkRestarts(
  program: FuzzedProgram,
  engine: Engine,
  run: readonly Observed[],
  distort: (role: Role) => Role,
  count: Count,
): Fault | undefined {
  const { source, name } = program;
  const fields = [...source.matchAll(FIELD)].map(([, field = ""]) => field);
  const classes = [...source.matchAll(/^class (\w+)/gm)].map(([, one = ""]) => one);
  // A continuation is volatile state, so such a role never restarts in parts.
  if (fields.length === 0 || continues(source)) return undefined;
  const details = findDifference(
    new Instance(engine, program, (old, fresh) => recover(old, fresh, fields, classes)),
    run,
    count,
  );
  if (details === undefined) return undefined;
  count("programs that observe a restart");
  const durable = source
    .replace("import { ", "import { Durable, ")
    .replace(FIELD, `@Durable({ classes: () => [${classes.join(", ")}] }) $&`)
    .replaceAll(new RegExp(`\\b(Client|Server)${name}\\b`, "g"), "$&Durable");
  const open = openInMemory({ [fileOf({ ...program, name: `${name}Durable` })]: durable });
  const role = distort(readProtocol(open).roles.find(({ external }) => !external) as Role);
  const isOpaque = [role, ...role.handlers.flatMap(({ body }) => body ?? [])].some(({ opaque }) => opaque.length > 0);
  return isOpaque || role.observesRestart !== undefined ? undefined : { kind: "unpredicted restart", details };
}

/** The runtime would refuse to start the node, or to store its state. */
class Refused extends Error {}

function recover(old: Loaded, fresh: Loaded, fields: readonly string[], classes: readonly string[]): void {
  const open = ({ role, declaration }: Loaded) => {
    const state = new DurableState(fields);
    const slots = fields.map((field) => new FieldSlot(field, role[field]));
    for (const slot of slots) state.adopt(slot);
    state.learnClasses(classes.map((one) => declaration(one) as { prototype: unknown }));
    return { state, slots };
  };
  try {
    const { state, slots } = open(fresh);
    guardAliases("Server", new Map(slots.map(({ name, value }) => [name, value])), state);
    state.restore([open(old).state.encodeSnapshot()]);
    for (const { name, value } of slots) fresh.role[name] = value;
  } catch (cause) {
    throw new Refused(undefined, { cause });
  }
}

function findDifference(instance: Instance, run: readonly Observed[], count: Count): string | undefined {
  const print = ({ sends, thrown }: Step): string =>
    [
      ...sends.map(({ message, to, tree }) => `${message} to ${to}: ${tree}`),
      thrown === undefined ? "returns" : "throws",
    ].join("; ");
  try {
    for (const expected of run) {
      const actual = print(instance.deliver(expected.message));
      count("restarts");
      if (actual !== print(expected))
        return `${printMessage(expected.message)} after a restart: ${actual}\ninstead of: ${print(expected)}`;
    }
  } catch (error) {
    if (!(error instanceof Refused)) return `after a restart: ${String(error)}`;
    count("programs that the log refuses");
  }
  return undefined;
}
