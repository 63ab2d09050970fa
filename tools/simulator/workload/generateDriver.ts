/** Generates the driver of an external role from the schemas of the handlers that the role may call. */
import type { RoleClass } from "../../../decorators/binding.ts";
import { describeDependencies } from "../../../decorators/markers.ts";
import type { Dependency } from "../../../decorators/markerTypes.ts";
import { peers, self } from "../../../decorators/references.ts";
import type { Peers } from "../../../decorators/references.ts";
import type {
  Definitions,
  NamedSchema,
  RecordedMessage,
  Schema,
  ValuePath,
  WorkloadSpec,
} from "../../../decorators/schema.ts";
import {
  type Choose,
  type ClientStyle,
  createValidator,
  type ExternalClients,
  findMismatch,
  findNaN,
  ISSUE_OPERATION,
  printPayload,
  roleOf,
  sendPayload,
} from "../../../runtime/index.ts";
import { determinesSender, satisfyAssumptions } from "./assumptions.ts";
import { generateValue, pick, UninhabitedError, type ValueSource } from "./generateValue.ts";
import { nextBurst, sizesOf, type Burst } from "./bursts.ts";
import { matchPattern, pickPattern } from "./matchPattern.ts";
import { RecordedClient, type RecordedOperation, valuesByProperty } from "./recordedClient.ts";
import { withoutUndeclared } from "./withoutUndeclared.ts";
import { choicesOf, scalars } from "./scalars.ts";

/** A handler that the external role may call. */
interface Target {
  readonly role: RoleClass;
  readonly handler: string;
  readonly payload: Schema | undefined;
  readonly dependencies: readonly Dependency[];
  /** The columns in which the plan excludes NaN. */
  readonly compared: readonly ValuePath[];
  /** See {@link WorkloadSpec.creators}. */
  readonly creates: boolean;
  /** See {@link WorkloadSpec.openers}. */
  readonly opens: boolean;
  /** See {@link WorkloadSpec.rare}. */
  readonly isRare: boolean;
}

/** The behaviour of one client in one run. Varying it between runs finds more bugs than one average (swarm testing). */
interface Profile {
  readonly waits: boolean;
  readonly keys: number;
  readonly stringKeys?: number;
  readonly variety: number;
  /** The number of received values that the client remembers. */
  readonly memory: number;
  /** The client first creates an entry, and then mostly refers to it, as an application does. */
  readonly follows?: boolean;
}

interface ClientState {
  profile?: Profile;
  burst?: Burst | undefined;
  /** The number of requests that the client has answered. */
  answered: number;
  /** The operations that wait for a reply, oldest first. */
  readonly pending: string[];
  /** One of its requests to an opener has succeeded. */
  hasOpened?: true;
  readonly received: (readonly [property: string, value: unknown])[];
}

const LOAD: Profile = { waits: true, keys: 64, variety: 2, memory: 16 };
/**
 * A service is measured by the wall clock, and 64 keys fall on two partitions as 23 and 41. Numbers stay small, because
 * one may be the length of a loop.
 */
const SERVICE_LOAD: Profile = { ...LOAD, stringKeys: 1024 };
/** Operations without a reply stay pending, so the list needs a bound. */
const MAX_PENDING = 10_000;
const REJECT_ONE_IN = 6;
export const RARE_ONE_IN = 5000;

/**
 * Creates a class that extends `external` and sends generated messages.
 *
 * @param internal The roles of the system that are not external.
 */
export function generateDriver(
  external: RoleClass,
  internal: readonly RoleClass[],
  spec: WorkloadSpec,
  style: ClientStyle,
): ExternalClients["driver"] {
  const { name } = roleOf(external);
  const { roles, definitions } = spec.schema;
  const load = style === "load" && roles[name]?.isImplicit === true ? SERVICE_LOAD : LOAD;
  const targets = internal.flatMap((role) => targetsIn(role, name, spec));
  const tests = style === "recorded" ? (spec.recorded ?? []) : [];
  const recorded = tests[0]?.messages.filter((message) => targetOf(message, targets)) ?? [];
  const known = valuesByProperty(tests);

  class GeneratedClient extends (external as new () => object) {
    readonly rivenSelf = self();
    readonly rivenOwnRole = peers(() => external);
    readonly rivenPeers = new Map(internal.map((role) => [roleOf(role).name, peers(() => role)]));
    readonly rivenState: ClientState = { answered: 0, pending: [], received: [] };
    readonly rivenRecorded = new RecordedClient(recorded, known);
  }

  function request(
    this: GeneratedClient,
    operation: number,
    scheduler?: Choose,
  ): string | Promise<unknown> | undefined {
    const { rivenSelf, rivenOwnRole, rivenPeers, rivenState: state } = this;
    const fresh = `${rivenSelf.id}:${String(operation)}`;
    if (style === "long" && scheduler) state.burst = nextBurst(state.burst, operation, spec, scheduler);
    const choose = state.burst ? choicesOf(state.burst.seed) : (scheduler ?? choicesOf(fresh));
    const profile = (state.profile ??=
      style === "load" || scheduler === undefined ? load : drawProfile(scheduler, spec, style));
    const isFirst = rivenOwnRole.ids[0] === rivenSelf.id;
    const allowed = targets.filter(({ dependencies }) => isFirst || !determinesSender(dependencies));
    const next = this.rivenRecorded.next(choose, rivenSelf.id, isFirst);
    const replayed = next && replay(next, allowed, rivenPeers, definitions);
    if (replayed !== undefined) return outcomeOf(replayed, state, fresh);
    // A generated message could contradict a recorded one.
    const permitted = recorded.length === 0 ? allowed : allowed.filter(({ dependencies }) => dependencies.length === 0);
    if (permitted.length === 0) return undefined;
    const hasId = state.received.some(([, value]) => resemblesId(value));
    const isDue = ({ creates, opens }: Target): boolean =>
      spec.creators === undefined ? opens && state.hasOpened !== true : creates && !hasId;
    const creators = profile.follows === true ? permitted.filter(isDue) : [];
    const {
      role,
      handler,
      payload: schema,
      dependencies,
      compared,
      opens,
    } = pick(choose, creators.length > 0 ? creators : style === "load" ? mixOf(permitted, choose) : permitted);
    const ids = [rivenSelf.id, ...[...rivenPeers.values()].flatMap((members) => members.ids)];
    // If `prepare` is rare, a ballot must not keep rising through `accept` either.
    const number = style === "load" && spec.rare !== undefined ? operation % profile.keys : operation;
    const options = { ...spec, ...profile, boundary: style === "boundary", ids, fresh, operation: number };
    const recall: ValueSource["recall"] = (property) => recallFor(property, state, spec, choose);
    const plain = { choose, definitions, recall, ...scalars(choose, options) };
    const source = style === "load" ? plain : byProperty(plain, spec, { style, burst: state.burst, fresh, operation });
    const payload = schema && generateValue(schema, source);
    // A generated client must never be rejected.
    if (compared.some((column) => findNaN(payload, column) !== undefined)) return undefined;
    if (schema !== undefined && dependencies.length > 0) {
      const payloadFor = (text: string, handlers: readonly string[]): unknown => {
        const first = roles[roleOf(role).name]?.handlers[handlers[0] ?? handler]?.payload ?? schema;
        return generateValue(first, sharedSource(`${handlers.join()}\n${text}`, spec));
      };
      satisfyAssumptions(payload, rivenSelf.id, dependencies, payloadFor);
      if (findMismatch(schema, payload, definitions) !== undefined) return undefined;
    }
    const reply = send(rivenPeers.get(roleOf(role).name), choose, handler, payload);
    // A reply that is not a record has no property name under which a request would look for it.
    const received = reply?.then((value) => {
      remember(state, isRecord(value) ? value : { value });
      if (!opens || profile.follows !== true) return;
      state.hasOpened = true;
      remember(state, payload);
    });
    return outcomeOf({ waits: profile.waits, reply: received }, state, fresh);
  }

  /**
   * The source does not say which message answers which operation, so any message completes the newest one. The
   * oldest may never get a reply.
   */
  function receive(this: GeneratedClient, payload: unknown): string | undefined {
    remember(this.rivenState, payload);
    this.rivenRecorded.receive(payload);
    return this.rivenState.pending.pop();
  }

  /** Creates the method of an ask, which replies with a generated value, and sometimes rejects. */
  const answer = (reply: Schema) =>
    function (this: GeneratedClient, payload: unknown): unknown {
      remember(this.rivenState, payload);
      const text = `${this.rivenSelf.id} ${String(this.rivenState.answered++)} ${printPayload(payload)}`;
      return generateAnswer(reply, text, spec, style !== "load");
    };

  const methods = Object.entries(roles[name]?.handlers ?? {}).map(
    ([handler, { reply }]) => [handler, reply === undefined ? receive : answer(reply)] as const,
  );
  for (const [method, value] of [...methods, [ISSUE_OPERATION, targets.length > 0 ? request : undefined] as const])
    Object.defineProperty(GeneratedClient.prototype, method, { value, configurable: true });
  return GeneratedClient;
}

/** Offers a value that the client has received. */
function recallFor(
  property: NamedSchema,
  state: ClientState,
  spec: WorkloadSpec,
  choose: Choose,
): { readonly value: unknown } | undefined {
  const { definitions } = spec.schema;
  const fitting = state.received.filter(([, value]) => !findMismatch(property.schema, value, definitions));
  const namesakes = fitting.filter(([key]) => key === property.name);
  // A reply's `token` is probably meant for a request's `token`; any other value is worth an occasional try.
  const [likely, oneIn] = namesakes.length > 0 ? [namesakes, 3] : [fitting, 12];
  // A client cannot guess an id that a server has created, so only this choice reaches the entry behind it.
  // Where no handler creates ids, such a string is the echo of a request, and favouring it would skew the keys.
  const created = spec.creators === undefined ? [] : likely.filter(([, value]) => resemblesId(value));
  const candidates = created.length > 0 ? created : likely;
  const isLikely = created.length > 0 || (state.profile?.follows === true && namesakes.length > 0);
  if (candidates.length === 0 || (isLikely ? choose(6) === 0 : choose(oneIn) !== 1)) return undefined;
  const value = withoutUndeclared(property.schema, structuredClone(pick(choose, candidates)[1]), definitions);
  // A server may send what a client may not, and a generated client must never be rejected.
  const isAccepted =
    findNaN(value) === undefined && createValidator(property.schema, definitions, "message")(value) === undefined;
  return isAccepted ? { value } : undefined;
}

/** An operation that a client has begun. */
interface Sent {
  readonly waits: boolean;
  readonly reply: Promise<unknown> | undefined;
}

/** Returns what completes an operation: its reply, its id, or nothing if the client does not wait. */
function outcomeOf(
  { waits, reply }: Sent,
  { pending }: ClientState,
  id: string,
): string | Promise<unknown> | undefined {
  if (waits && reply !== undefined) return reply;
  reply?.catch(() => undefined);
  if (!waits) return undefined;
  if (pending.push(id) > MAX_PENDING) pending.shift();
  return id;
}

function targetOf({ role, handler }: RecordedMessage, targets: readonly Target[]): Target | undefined {
  return targets.find((target) => roleOf(target.role).name === role && target.handler === handler);
}

/** Sends a recorded message. Returns undefined if this client may not. */
function replay(
  { message, exact, mutated, waits, onReply }: RecordedOperation,
  targets: readonly Target[],
  members: ReadonlyMap<string, Peers<object>>,
  definitions: Definitions,
): Sent | undefined {
  const target = targetOf(message, targets);
  if (target === undefined) return undefined;
  // The test's own messages satisfy the assumptions, and a mutation may not.
  const candidates = target.dependencies.length > 0 ? [exact] : [mutated, exact];
  const [accepted] = candidates.flatMap((payload) => acceptedBy(target, payload, definitions));
  const nodes = [...(members.get(message.role) ?? [])];
  const receiver = nodes[message.node % nodes.length];
  if (accepted === undefined || receiver === undefined) return undefined;
  return { waits, reply: sendPayload(receiver, message.handler, accepted.payload)?.then(onReply) };
}

/** Returns the declared part of a payload, unless input validation would reject it. */
function acceptedBy(
  { payload: schema, compared }: Target,
  given: unknown,
  definitions: Definitions,
): readonly { readonly payload: unknown }[] {
  if (schema === undefined) return [{ payload: undefined }];
  const payload = withoutUndeclared(schema, given, definitions);
  const hasNaN = compared.some((column) => findNaN(payload, column) !== undefined);
  return hasNaN || createValidator(schema, definitions, "message")(payload) !== undefined ? [] : [{ payload }];
}

/** Adapts the values of each property to the patterns of the source and, in a long run, to its sizes. */
function byProperty(
  plain: ValueSource,
  spec: WorkloadSpec,
  {
    style,
    burst,
    fresh,
    operation,
  }: Pick<ClientState, "burst"> & { style: ClientStyle; fresh: string; operation: number },
): ValueSource {
  const isRenewed = (property: string): boolean =>
    burst !== undefined && choicesOf(burst.seed + property)(2) < burst.renews;
  const recall: ValueSource["recall"] = (property) => (isRenewed(property.name) ? undefined : plain.recall?.(property));
  const within = (property: string): ValueSource => {
    const values = isRenewed(property) ? { ...plain, string: () => fresh, number: () => operation } : plain;
    const string = (): string => {
      const pattern = pickPattern(spec.patterns ?? [], property, plain.choose);
      return pattern === undefined ? values.string() : matchPattern(pattern, values.string());
    };
    return { ...values, string, recall, within };
  };
  if (style !== "long" || burst !== undefined || plain.choose(6) !== 1) return { ...plain, recall, within };
  return { ...plain, within: (property) => ({ ...within(property), size: pick(plain.choose, sizesOf(spec)) }) };
}

type Vocabulary = Pick<WorkloadSpec, "schema" | "strings" | "numbers">;

/** Generates the reply that `text` determines. If `rejects` is set, it throws for some texts. */
export function generateAnswer(reply: Schema, text: string, spec: Vocabulary, rejects: boolean): unknown {
  if (rejects && choicesOf(text)(REJECT_ONE_IN) === 1) throw new Error("The generated client rejects.");
  return generateValue(reply, sharedSource(`reply ${text}`, spec));
}

/** Returns a source whose values depend only on `text`, and so are the same in every client and process. */
export function sharedSource(text: string, { schema, strings, numbers }: Vocabulary): ValueSource {
  const choose = choicesOf(text);
  const options = { strings, numbers, keys: 3, variety: 2, boundary: false, ids: [], fresh: "z", operation: 0 };
  return { choose, definitions: schema.definitions, ...scalars(choose, options) };
}

/** Selects the targets of one operation under load. */
function mixOf(targets: readonly Target[], choose: Choose): readonly Target[] {
  const rare = targets.filter(({ isRare }) => isRare);
  if (rare.length === 0 || rare.length === targets.length) return targets;
  return choose(RARE_ONE_IN) === 0 ? rare : targets.filter(({ isRare }) => !isRare);
}

function targetsIn(role: RoleClass, sender: string, spec: WorkloadSpec): readonly Target[] {
  return Object.entries(spec.schema.roles[roleOf(role).name]?.handlers ?? {})
    .filter(
      ([, { senders, payload }]) => senders.includes(sender) && (payload === undefined || isInhabited(payload, spec)),
    )
    .map(([handler, { payload }]) => ({
      role,
      handler,
      payload,
      dependencies: describeDependencies(role, handler),
      compared: spec.schema.plan?.comparedColumns?.[`${roleOf(role).name}.${handler}`] ?? [],
      isRare: spec.rare?.includes(`${roleOf(role).name}.${handler}`) === true,
      creates: spec.creators?.includes(`${roleOf(role).name}.${handler}`) === true,
      opens: spec.openers?.includes(`${roleOf(role).name}.${handler}`) === true,
    }));
}

function isInhabited(schema: Schema, spec: WorkloadSpec): boolean {
  try {
    generateValue(schema, sharedSource("", spec));
    return true;
  } catch (error) {
    if (error instanceof UninhabitedError) return false;
    throw error;
  }
}

function drawProfile(choose: Choose, { creators, openers }: WorkloadSpec, style: ClientStyle): Profile {
  if (style === "long") return { waits: true, keys: 2, variety: 1, memory: 16, follows: true };
  if (creators !== undefined && choose(3) < 2) return { waits: true, keys: 2, variety: 1, memory: 32, follows: true };
  if (openers !== undefined && choose(2) === 1) return { waits: true, keys: 3, variety: 1, memory: 16, follows: true };
  return { waits: choose(3) < 2, keys: pick(choose, [2, 1, 3, 2]), variety: pick(choose, [1, 3, 6, 9]), memory: 16 };
}

function remember({ received, profile }: ClientState, payload: unknown): void {
  received.unshift(...propertiesIn(payload));
  // Later replies must not displace the ids that lead to the client's entries.
  if (profile?.follows === true) received.sort(([, a], [, b]) => Number(resemblesId(b)) - Number(resemblesId(a)));
  received.length = Math.min(received.length, profile?.memory ?? 0);
}

/** Returns the promise of the reply, if the handler has one. */
function send(
  members: Peers<object> | undefined,
  choose: Choose,
  handler: string,
  payload: unknown,
): Promise<unknown> | undefined {
  const all = [...(members ?? [])];
  // Operations conflict only if they meet at one node, so the first node gets more than its share.
  const receiver = choose(2) === 0 ? all[0] : pick(choose, all);
  return receiver && sendPayload(receiver, handler, payload);
}

/** Tests for a string such as a UUID, a token or `order-17`, as opposed to a word, a date or a short number. */
function resemblesId(value: unknown): boolean {
  return typeof value === "string" && value.length >= 7 && /^(?!\d{4}-\d\d-\d\dT)\S*\d\S*$/.test(value);
}

function isRecord(value: unknown): value is object {
  return typeof value === "object" && value !== null && !(Symbol.iterator in value);
}

/**
 * Lists the properties of a payload and of the records nested in it. The last element of a list counts as the list's
 * property.
 */
function propertiesIn(payload: unknown): readonly (readonly [string, unknown])[] {
  return Object.entries(isRecord(payload) ? payload : {}).flatMap(([name, value]: [string, unknown]) => {
    const last: readonly unknown[] = Array.isArray(value) ? value.slice(-1) : [];
    return [value, ...last].flatMap((one) => [[name, one] as const, ...propertiesIn(one)]);
  });
}
