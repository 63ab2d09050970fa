/** Finds in V8 the uses of a stored object whose result a restart changes, and checks that the compiler predicts each. */
import assert from "node:assert";
import crypto from "node:crypto";
import util from "node:util";
import { openInMemory } from "../../support/openInMemory.ts";
import { readProtocol } from "../../../plugin/frontend/read/readProtocol.ts";
import type { Role } from "../../../plugin/model/protocol.ts";
import { DurableState } from "../../../runtime/parts/durable/durability/durableState.ts";
import { FieldSlot } from "../../../runtime/state/changes.ts";
import { plainView } from "../../../runtime/state/plainView.ts";
import { copyPayload } from "../../../runtime/wire/codec/copyPayload.ts";
import { decodePayload } from "../../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../runtime/wire/codec/payloadEncoder.ts";
import { printGraph } from "../../support/printGraph.ts";
import { compileFunction } from "../grammar/instance.ts";
import { MODULE, PAYLOAD, PAYLOAD_TYPE, USES, VALUES } from "./cases.ts";

/** The loader passes plain copies to these modules, which would otherwise see the prototypes of frozen collections. */
const [UTIL, ASSERT] = [util, assert].map(
  (module) =>
    new Proxy(module, {
      get:
        (_, name) =>
        (...args: unknown[]) =>
          Reflect.apply(Reflect.get(module, name) as () => void, module, args.map(plainView)) as unknown,
    }),
);

const ENCODED = encodePayload(PAYLOAD);

interface Loaded {
  readonly Listed: { readonly prototype: unknown };
  readonly uses: readonly ((v: unknown, m: unknown) => unknown)[];
  readonly make: (m: unknown) => unknown;
}

/** Compiles the module, of which each call evaluates a new copy. */
function compile(value: string, uses: readonly string[]): () => Loaded {
  const body = `${MODULE}; return { Listed, make: (m) => ${value},
    uses: [${uses.map((use) => `(v, m) => { const [a, b] = v; return ${use}; }`).join()}] };`;
  const evaluate = compileFunction(["util", "crypto", "assert"], body);
  return () => evaluate(UTIL, crypto, ASSERT) as Loaded;
}

function openLog({ Listed }: Loaded, slot: FieldSlot): DurableState {
  const state = new DurableState([slot.name]);
  state.adopt(slot);
  state.learnClasses([Listed]);
  return state;
}

/** Prints the result of each use, with or without a restart before it. */
function outcomes(load: () => Loaded, restarts: boolean, isWritable = false): readonly string[] {
  return load().uses.map((_, i) => {
    const [first, slot] = [load(), new FieldSlot("pair", undefined)];
    const log = openLog(first, slot);
    slot.value = first.make(isWritable ? copyPayload(PAYLOAD) : decodePayload(ENCODED));
    const snapshot = log.encodeSnapshot();
    const loaded = restarts ? load() : first;
    if (restarts) openLog(loaded, Object.assign(slot, { value: undefined })).restore([snapshot]);
    try {
      const result = loaded.uses[i]?.(slot.value, decodePayload(ENCODED));
      return printGraph(result, true);
    } catch {
      return "throws";
    }
  });
}

const BATCH = 16;
const revealing = new Map<string, readonly string[]>();

/** Lists the uses that tell a value from its restored copy. There are none if the log refuses the value. */
function revealingUses(value: string): readonly string[] {
  const found = revealing.get(value) ?? [];
  if (revealing.has(value)) return found;
  const batches = Array.from({ length: Math.ceil(USES.length / BATCH) }, (_, i) =>
    USES.slice(i * BATCH, (i + 1) * BATCH),
  );
  try {
    revealing.set(
      value,
      batches.flatMap((batch) => {
        const load = compile(value, batch);
        const [before, after] = [outcomes(load, false), outcomes(load, true)];
        return batch.filter((_, i) => before[i] !== after[i]);
      }),
    );
  } catch (error) {
    if (!/durable field/.test(String(error))) throw error;
    revealing.set(value, []);
  }
  return revealingUses(value);
}

const DURABLE = "@Durable({ classes: () => [Listed] })";

function protocolOf(value: string, use: string, decorator: string): { readonly [path: string]: string } {
  return {
    "modules.d.ts": 'declare module "node:util"; declare module "node:crypto"; declare module "node:assert";',
    "protocol.ts": `import { Durable, On, Role, type Ref } from "riven";
      import assert from "node:assert"; import crypto from "node:crypto"; import util from "node:util";
      ${MODULE.replace("(x) =>", "<T>(x: T): [T, T] =>")}
      type Message = ${PAYLOAD_TYPE};
      const make = (m: Message) => ${value};
      @Role({ external: true }) export abstract class Client { abstract got(m: { value: unknown }): void; }
      @Role() export class Server {
        ${decorator} private readonly all = new Map<string, ReturnType<typeof make>>();
        @On() put(m: Message): void { this.all.set(m.k, make(m)); }
        @On() get(m: Message, from: Ref<Client>): void {
          const v = this.all.get(m.k);
          if (v === undefined) return;
          const [a, b] = v;
          from.got({ value: ${use} });
        }
      }`,
  };
}

function analyse(files: { readonly [path: string]: string }): Role {
  return readProtocol(openInMemory(files)).roles.find(({ external }) => !external) as Role;
}

function isOpaque(role: Role): boolean {
  return [role, ...role.handlers.flatMap(({ body }) => body ?? [])].some(({ opaque }) => opaque.length > 0);
}

const alwaysOpaque = new Map<string, boolean>();

function isAlwaysOpaque(value: string): boolean {
  const is = alwaysOpaque.get(value) ?? isOpaque(analyse(protocolOf(value, "0", DURABLE)));
  alwaysOpaque.set(value, is);
  return is;
}

/**
 * Consecutive seeds take the values in turn, and then the next revealing use of each. The uses wrap around, because a
 * random seed is far beyond their number.
 *
 * @param distort Seeds a fault in the result of the analysis.
 */
export function examineRestarts(seed: number, distort = (role: Role): Role => role) {
  const value = VALUES[seed % VALUES.length] ?? "";
  if (isAlwaysOpaque(value)) return { kind: "opaque value" };
  const uses = revealingUses(value);
  const use = uses[Math.floor(seed / VALUES.length) % uses.length];
  if (use === undefined) return { kind: "no revealing use" };
  const files = protocolOf(value, use, DURABLE);
  const role = distort(analyse(files));
  if (isOpaque(role))
    return { kind: isOpaque(analyse(protocolOf(value, use, ""))) ? "opaque anyway" : "opaque if durable" };
  // The runtime does not freeze a payload whose change the compiler has found.
  if (role.handlers.some(({ name, isPayloadChanged }) => name === "put" && isPayloadChanged)) {
    const load = compile(value, [use]);
    if (outcomes(load, false, true)[0] === outcomes(load, true, true)[0]) return { kind: "equal when writable" };
  }
  return role.observesRestart === undefined
    ? { kind: "failed", why: `a restart changes \`${use}\` for \`${value}\`` }
    : { kind: "restarts together" };
}
