/**
 * A debugger: `node debugger.mjs <file> <line> <expression> <arguments of node>`. At a `debugger` statement,
 * it sets a breakpoint through the source maps, as an editor does. It prints the expression's value at each hit.
 */
import { spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { generatedPositionFor, LEAST_UPPER_BOUND, TraceMap } from "@jridgewell/trace-mapping";

const [file, line, expression, ...program] = process.argv.slice(2);
const child = spawn(process.execPath, ["--inspect-brk=0", ...program], { stdio: ["ignore", "inherit", "pipe"] });
child.on("close", (code) => process.exit(code ?? 1));
const socket = new WebSocket(/ws:\S+/.exec(String(await once(child.stderr, "data")))[0]);
child.stderr.pipe(process.stderr);

const events = new EventEmitter();
socket.addEventListener("message", ({ data }) => {
  const { id, method, params, result } = JSON.parse(data);
  events.emit(method ?? String(id), params ?? result);
});
let posted = 0;
async function post(method, params) {
  socket.send(JSON.stringify({ id: ++posted, method, params }));
  return (await once(events, String(posted)))[0];
}

async function setBreakpoint({ scriptId, sourceMapURL, url }) {
  if (!sourceMapURL.startsWith("data:")) return;
  const map = new TraceMap(Buffer.from(sourceMapURL.split(",")[1], "base64").toString(), url);
  const source = map.resolvedSources.find((name) => name.endsWith(file));
  const found = source && generatedPositionFor(map, { source, line: Number(line), column: 0, bias: LEAST_UPPER_BOUND });
  if (!found?.line) return;
  const location = { scriptId, lineNumber: found.line - 1, columnNumber: found.column };
  await post("Debugger.setBreakpoint", { location });
}

const scripts = [];
async function onPause({ callFrames: [{ callFrameId }], hitBreakpoints = [] }) {
  for (const script of scripts.splice(0)) await setBreakpoint(script);
  if (hitBreakpoints.length > 0) {
    const { result } = await post("Debugger.evaluateOnCallFrame", { callFrameId, expression });
    console.log(`watch: ${result.description}`);
  }
  await post("Debugger.resume");
}

events.on("Debugger.scriptParsed", (script) => scripts.push(script));
events.on("Debugger.paused", (pause) => void onPause(pause));
events.on("NodeRuntime.waitingForDisconnect", () => socket.close());
await once(socket, "open");
await post("NodeRuntime.notifyWhenWaitingForDisconnect", { enabled: true });
await post("Debugger.enable");
await post("Runtime.runIfWaitingForDebugger");
