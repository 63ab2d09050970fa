/**
 * Recognises the code that a debugger evaluates. At a breakpoint in `@On() put(m) { this.rows.set(m.key, m) }`, the
 * watch expression `this.rows.size` reads beyond the handler's key, which must not count as a violation of ownership.
 */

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
