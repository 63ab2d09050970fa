/**
 * Tests whether a debugger has paused the program. The running code is then the debugger's, such as a watch expression.
 * V8 tells a new session at once about a pause that has already begun.
 */
export function isPausedInDebugger(): boolean {
  if (!process.features.inspector) return false; // The module would fail to load.
  const inspector = process.getBuiltinModule("node:inspector");
  if (inspector.url() === undefined) return false;
  const session = new inspector.Session();
  let isPaused = false;
  session.connect();
  session.once("Debugger.paused", () => (isPaused = true));
  session.post("Debugger.enable");
  session.disconnect();
  return isPaused;
}
