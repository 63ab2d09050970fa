/**
 * Denies simulated code access to the host's clocks, timers, randomness, files and network. A run must be a function of
 * its seed, and a handler a function of its inputs.
 */
import { AssertionError } from "node:assert";
import { createRequire, syncBuiltinESMExports } from "node:module";
import { withMutedSinks } from "../../../decorators/sink.ts";
import { hostFunctions, type HostFunction } from "./hostTraps.ts";

/**
 * Reports that protocol code called a function that is nondeterministic or has external effects.
 *
 * @example
 * try {
 *   simulate(options);
 * } catch (error) {
 *   if (error instanceof HostCallError) console.error(error.call, error.site);
 * }
 */
export class HostCallError extends Error {
  override readonly name = "HostCallError";
  /** The handler that made the call, or undefined if the handler caught the error. */
  site: { readonly role: string; readonly handler: string } | undefined;

  /** @param caller The package whose code made the call, if it was not the project's own. */
  constructor(
    readonly call: string,
    caller?: string,
  ) {
    const reason =
      caller === undefined
        ? "only Riven's loaders make the clock, timers and randomness available"
        : `the call is in the package ${caller}, whose inputs Riven cannot record, so use that package in a way that avoids it`;
    super(`${call} was called by a handler or a constructor. Both must be deterministic: ${reason}.`);
  }
}

/** Names the package that has called a trap, from the first frame of a stack that lies outside this module. */
function callingPackage(stack = ""): string | undefined {
  const frame = stack.split("\n").find((line) => /:\d+:\d+\)?$/.test(line) && !/[\\/]hostCalls\.c?[jt]s:/.test(line));
  return /.*node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/.exec(frame ?? "")?.[1];
}

/**
 * The action of every trap. It is undefined outside a simulation, and traps then pass calls through, because a module
 * that loaded while they were installed may hold a reference to one.
 */
let refuse: ((call: string) => never) | undefined;
let areInstalled = false;

/**
 * Runs `simulation`, and makes every nondeterministic or effectful host call in it throw.
 *
 * @throws HostCallError even if a handler caught it, because the handler's result still depends on the call.
 * @example
 * const cluster = withoutHostCalls(() => new SimulatedCluster(deployment, deployment.instances));
 */
export function withoutHostCalls<T>(simulation: () => T): T {
  return withHostTraps(() => {
    let trapped: HostCallError | undefined;
    const before = refuse;
    refuse = (call) => {
      trapped ??= new HostCallError(call, callingPackage(new Error().stack));
      throw trapped;
    };
    let result: T;
    try {
      result = withMutedSinks(simulation);
    } finally {
      refuse = before;
    }
    if (trapped !== undefined) throw trapped;
    return result;
  });
}

/**
 * Installs the traps once for the duration of `work`. Installation is slow, so wrap repeated calls of
 * {@link withoutHostCalls} in this function. Outside those calls, the traps have no effect.
 *
 * @example
 * const runs = withHostTraps(() => seeds.map((seed) => simulate({ ...options, scheduler: randomScheduler(seed) })));
 */
export function withHostTraps<T>(work: () => T): T {
  if (areInstalled) return work();
  const restore = install();
  areInstalled = true;
  try {
    return work();
  } finally {
    areInstalled = false;
    restore();
  }
}

/**
 * Runs `work` and restores the state of the traps, even if the watchdog terminates it inside {@link withoutHostCalls}.
 */
export function restoringTraps<T>(work: () => T): T {
  const before = refuse;
  try {
    return work();
  } finally {
    refuse = before;
  }
}

/** Lets `work` use the host in the middle of a simulation. */
export function withHostCalls<T>(work: () => T): T {
  return restoringTraps(() => {
    refuse = undefined;
    return work();
  });
}

/**
 * A package may draw a value on which no result depends, such as the id of a temporary object. It gets a real one, which
 * differs in the replay, so the verifier notices if a result does depend on it.
 */
const packageDraws = { areAdmitted: true, count: 0 };

function admitsDraw(): boolean {
  const caller = packageDraws.areAdmitted ? callingPackage(new Error().stack) : undefined;
  // The frames of the author's bundled modules name Riven, which evaluates them.
  if (caller === undefined || caller === "riven") return false;
  packageDraws.count++;
  return true;
}

/**
 * Runs `work`, and says whether a package has drawn a random value in one of its simulations.
 *
 * @example
 * const { result, hasDrawn } = notingPackageDraws(() => simulate(options));
 */
export function notingPackageDraws<T>(work: () => T): { readonly result: T; readonly hasDrawn: boolean } {
  const before = packageDraws.count;
  return { result: work(), hasDrawn: packageDraws.count > before };
}

/**
 * Runs `work`, in whose simulations a package's draw is a host call like any other.
 *
 * @example
 * expect(() => refusingPackageDraws(() => simulate(options))).toThrow(HostCallError);
 */
export function refusingPackageDraws<T>(work: () => T): T {
  packageDraws.areAdmitted = false;
  try {
    return work();
  } finally {
    packageDraws.areAdmitted = true;
  }
}

interface Trap {
  readonly holder: object;
  readonly name: string;
  readonly descriptor: PropertyDescriptor;
}

function install(): () => void {
  // Node creates these streams lazily, with host calls, so create them before the traps exist.
  for (const stream of ["stdout", "stderr"] as const) Reflect.get(process, stream);
  const traps = createTraps();
  const before = traps.map(({ holder, name }) => Object.getOwnPropertyDescriptor(holder, name));
  for (const { holder, name, descriptor } of traps) Object.defineProperty(holder, name, descriptor);
  syncBuiltinESMExports();
  return () => {
    traps.forEach(({ holder, name }, index) => {
      const descriptor = before[index];
      if (descriptor === undefined) Reflect.deleteProperty(holder, name);
      else Object.defineProperty(holder, name, descriptor);
    });
    syncBuiltinESMExports();
  };
}

let functions: readonly HostFunction[] | undefined;
/** Traps by the function that they replace, which rarely changes between installations. */
const trapCache = new WeakMap<object, PropertyDescriptor>();

function createTraps(): readonly Trap[] {
  functions ??= hostFunctions();
  const traps = functions.map(({ holder, name, call, isDraw }) => {
    const original = Reflect.get(holder, name) as HostCode;
    const descriptor = trapCache.get(original) ?? constant(trapFunction(original, call, isDraw === true));
    trapCache.set(original, descriptor);
    return { holder, name, descriptor };
  });
  return [
    ...traps,
    { holder: globalThis, name: "Date", descriptor: constant(trapDate()) },
    ...trapFormats(),
    ...muteConsole(),
    // An `EventEmitter` warns of its eleventh listener. That only prints, but through `process.nextTick`.
    mute(process, "emitWarning"),
    ...exemptStackTraces(),
    ...muteNestLoggers(),
  ];
}

/** The console is a sink, and a handler that logs would do so in each of thousands of runs. */
function muteConsole(): Trap[] {
  return Object.entries(console)
    .filter(([name, member]) => typeof member === "function" && /^[a-z]/.test(name))
    .map(([name]) => mute(console, name));
}

/** Tools such as Jest read source maps when a stack is formatted, as that of a failed assertion always is. */
function exemptStackTraces(): Trap[] {
  // In Jest's sandbox, Node's errors belong to another realm.
  return [...new Set([Error, Object.getPrototypeOf(AssertionError) as object])].flatMap((holder) => {
    const prepare: unknown = Reflect.get(holder, "prepareStackTrace");
    return typeof prepare === "function" ? [exempt(holder, "prepareStackTrace", prepare as HostCode)] : [];
  });
}

const NEST_LOGGER = /@nestjs[\\/]common[\\/]services[\\/]logger\.service\.js$/;

/** The `Logger` of NestJS is a sink, but the runtime can wrap it only after the constructor, which may already log. */
function muteNestLoggers(): Trap[] {
  const { cache } = createRequire(import.meta.url);
  // In Jest the cache is a proxy, on which `Object.keys` would call a trap for each of thousands of modules.
  return Object.getOwnPropertyNames(cache)
    .filter((file) => NEST_LOGGER.test(file))
    .flatMap(
      (file) => (cache[file]?.exports as { Logger?: { prototype: object } } | undefined)?.Logger?.prototype ?? [],
    )
    .flatMap((holder) =>
      ["log", "error", "warn", "debug", "verbose", "fatal"]
        .filter((name) => name in holder)
        .map((name) => mute(holder, name)),
    );
}

function mute(holder: object, name: string): Trap {
  const muted = new Proxy(Reflect.get(holder, name) as HostCode, {
    apply: (target, self, args: unknown[]): unknown =>
      refuse === undefined ? Reflect.apply(target, self, args) : undefined,
  });
  return { holder, name, descriptor: { ...constant(muted), enumerable: holder === console } };
}

function exempt(holder: object, name: string, original: HostCode): Trap {
  const call = (...args: unknown[]): unknown => withHostCalls(() => original.apply(holder, args));
  return { holder, name, descriptor: { ...constant(call), enumerable: true } };
}

type HostCode = (this: unknown, ...args: unknown[]) => unknown;

function constant(value: unknown): PropertyDescriptor {
  return { value, configurable: true, writable: true };
}

function trapFunction(original: HostCode, call: string, isDraw: boolean): HostCode {
  return new Proxy(original, {
    apply(target, self, args: unknown[]): unknown {
      if (refuse === undefined) return Reflect.apply(target, self, args);
      const isSynchronous = args.every((value) => typeof value !== "function");
      if (!isDraw || !isSynchronous || !admitsDraw()) return refuse(call);
      return withHostCalls(() => Reflect.apply(target, self, args));
    },
    construct: (target, args: unknown[], newTarget): object =>
      refuse === undefined ? (Reflect.construct(target, args, newTarget) as object) : refuse(call),
  });
}

function trapDate(): DateConstructor {
  return new Proxy(Date, {
    apply: (target, self, args: unknown[]): unknown =>
      refuse === undefined ? Reflect.apply(target, self, args) : refuse("Date()"),
    construct: (target, args: unknown[], newTarget): object =>
      refuse !== undefined && args.length === 0
        ? refuse("new Date()")
        : (Reflect.construct(target, args, newTarget) as object),
  });
}

type Format = (this: Intl.DateTimeFormat, date?: Date | number) => unknown;

/** Traps date formatting without an argument, which reads the clock. */
function trapFormats(): Trap[] {
  const holder = Intl.DateTimeFormat.prototype;
  const formatToParts = Reflect.get(holder, "formatToParts") as Format;
  const getFormat = Reflect.get(Object.getOwnPropertyDescriptor(holder, "format") ?? {}, "get") as (
    this: Intl.DateTimeFormat,
  ) => Format;
  const trapped = (format: Format, name: string): Format =>
    function (date) {
      if (refuse !== undefined && date === undefined) return refuse(`Intl.DateTimeFormat.${name}()`);
      return format.call(this, date);
    };
  const get = function (this: Intl.DateTimeFormat): Format {
    return trapped(getFormat.call(this), "format").bind(this);
  };
  return [
    { holder, name: "format", descriptor: { get, configurable: true } },
    { holder, name: "formatToParts", descriptor: constant(trapped(formatToParts, "formatToParts")) },
  ];
}
