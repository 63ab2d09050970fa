/** Installs Node's globals. Each worker imports this module first. */
import { Buffer } from "./buffer.ts";
import { getBuiltinModule, now } from "./builtins.ts";
import { randomUUID } from "./crypto.ts";
import { withStubs } from "./unsupported.ts";
import { RecordingProxy } from "./util.ts";

const process = withStubs("process", {
  // TypeScript, ts-morph and Graphviz decide by these two that they do not run in Node.
  browser: true,
  versions: {},
  argv: [],
  execArgv: [],
  env: {},
  features: {},
  pid: 1,
  cwd: () => "/",
  cpuUsage: (before = { user: 0 }) => ({ user: now() * 1000 - before.user, system: 0 }),
  getBuiltinModule,
});

const { setImmediate, clearImmediate } = getBuiltinModule("timers") as typeof globalThis;

Object.assign(globalThis, { Buffer, process, setImmediate, clearImmediate, global: globalThis, Proxy: RecordingProxy });

// A browser has these only in a secure context.
if (!isSecureContext) Object.assign(crypto, { randomUUID, subtle: withStubs("crypto.subtle", {}) });
