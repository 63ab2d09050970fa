/**
 * Lists the host functions that simulated code must not call: those that are nondeterministic or have external effects.
 *
 * `process.env` and `process.argv` are allowed. They are constant during a run, many libraries read them, and a trap
 * could not distinguish a library from a protocol. The console is allowed, and prints nothing.
 */

import type * as net from "node:net";

/** A function or class of the host. */
export interface HostFunction {
  readonly holder: object;
  readonly name: string;
  /** Its name in error messages, such as `Date.now()`. */
  readonly call: string;
  /** It only returns random values, or passes them to a callback. */
  readonly isDraw?: true;
}

/**
 * Returns the forbidden functions that this Node.js version has. Non-configurable ones call a function that is trapped.
 */
export function hostFunctions(): readonly HostFunction[] {
  const known = [
    ...clocks(),
    ...randomness(),
    ...scheduling(),
    ...processes(),
    ...files(),
    ...networks(),
    ...collector(),
  ];
  return known.filter(
    ({ holder, name }) =>
      typeof Reflect.get(holder, name) === "function" &&
      Object.getOwnPropertyDescriptor(holder, name)?.configurable !== false,
  );
}

function clocks(): HostFunction[] {
  return [
    ...named(Date, "Date.", ["now"]),
    ...named(performance, "performance.", ["now", "mark", "measure", "toJSON", "eventLoopUtilization"]),
    ...named(process, "process.", ["hrtime", "uptime", "cpuUsage", "resourceUsage", "memoryUsage"]),
    ...named(process.hrtime, "process.hrtime.", ["bigint"]),
    ...named(process.memoryUsage, "process.memoryUsage.", ["rss"]),
  ];
}

const RANDOM = [
  ...["randomBytes", "pseudoRandomBytes", "prng", "rng", "randomInt", "randomUUID", "randomFillSync", "randomFill"],
  ...["getRandomValues", "generateKey", "generateKeySync", "generateKeyPair", "generateKeyPairSync"],
  ...["generatePrime", "generatePrimeSync"],
];

function randomness(): HostFunction[] {
  const draws = [
    ...named(Math, "Math.", ["random"]),
    ...named(globalThis.crypto, "crypto.", ["getRandomValues", "randomUUID"]),
    ...named(builtin("crypto"), "crypto.", RANDOM),
  ];
  return [
    ...draws.map((draw) => ({ ...draw, isDraw: true }) as const),
    ...named(globalThis.crypto.subtle, "crypto.subtle.", ["generateKey"]),
  ];
}

const TIMERS = ["setTimeout", "setInterval", "setImmediate"];

function scheduling(): HostFunction[] {
  return [
    ...named(globalThis, "", [...TIMERS, "queueMicrotask"]),
    ...named(builtin("timers"), "timers.", TIMERS),
    ...named(builtin("timers/promises"), "timers.promises.", TIMERS),
    ...named(process, "process.", ["nextTick"]),
    ...named(Atomics, "Atomics.", ["wait", "waitAsync"]),
  ];
}

const PROCESS_CONTROL = [
  ...["exit", "reallyExit", "abort", "kill", "send", "disconnect", "dlopen"],
  ...["cwd", "chdir", "umask", "setuid", "setgid", "seteuid", "setegid", "setgroups", "initgroups"],
];

function processes(): HostFunction[] {
  return [
    ...named(process, "process.", PROCESS_CONTROL),
    ...all("child_process"),
    ...named(builtin("worker_threads"), "worker_threads.", ["Worker", "MessageChannel", "BroadcastChannel"]),
    ...named(globalThis, "", ["MessageChannel", "BroadcastChannel"]),
    ...named(builtin("cluster"), "cluster.", ["fork"]),
    ...all("os"),
  ];
}

function files(): HostFunction[] {
  const classes = ["ReadStream", "WriteStream"];
  return [...all("fs"), ...named(builtin("fs"), "fs.", classes), ...all("fs/promises", "fs.promises.")];
}

function networks(): HostFunction[] {
  const { Socket, Server } = builtin("net") as typeof net;
  return [
    ...named(globalThis, "", ["fetch", "WebSocket", "EventSource"]),
    ...named(builtin("net"), "net.", ["connect", "createConnection", "createServer"]),
    ...named(Socket.prototype, "net.Socket.", ["connect"]),
    ...named(Server.prototype, "net.Server.", ["listen"]),
    ...named(builtin("tls"), "tls.", ["connect", "createServer"]),
    ...named(builtin("http"), "http.", ["request", "get", "createServer"]),
    ...named(builtin("https"), "https.", ["request", "get", "createServer"]),
    ...named(builtin("http2"), "http2.", ["connect", "createServer", "createSecureServer"]),
    ...named(builtin("dgram"), "dgram.", ["createSocket"]),
    ...all("dns"),
    ...all("dns/promises", "dns.promises."),
  ];
}

/** Lists the functions that reveal when the garbage collector has run. */
function collector(): HostFunction[] {
  return named(globalThis, "", ["WeakRef", "FinalizationRegistry", "gc"]);
}

function named(holder: object, prefix: string, names: readonly string[]): HostFunction[] {
  return names.map((name) => ({ holder, name, call: `${prefix}${name}()` }));
}

/** Lists all functions of a module, except its classes. */
function all(module: string, prefix = `${module}.`): HostFunction[] {
  const holder = builtin(module);
  return named(
    holder,
    prefix,
    Object.keys(holder).filter((name) => /^[a-z]/.test(name)),
  );
}

/** Returns the mutable object behind a built-in module. Named imports follow it after `syncBuiltinESMExports`. */
function builtin(name: string): object {
  return process.getBuiltinModule(name) as object;
}
