/** Loads an accepted fixture as a process does, to see what becomes of a change to its constants. */
import { guardCode } from "../../runtime/state/constants/guardCode.ts";
import type { ThreadOwner } from "../../runtime/state/owner.ts";
import { rolesToFreeze } from "../../runtime/system/layOut.ts";
import type { RewrittenSystem } from "../../runtime/system/system.ts";
import { ModulesInMemory } from "../fuzz/inMemory.ts";
import { checkFixture, type CheckedFixture, type Fixture } from "./fixtures.ts";

type Sources = Pick<Fixture, "name" | "files">;

interface LoadedProtocol {
  readonly modules: ModulesInMemory;
  /** Does to the constants and the roles what the start of the rewritten system does. Returns a function that acts, and then checks as a turn does. */
  readonly start: (owner?: ThreadOwner) => (act?: () => unknown) => void;
}

export function loadProtocol(
  fixture: Sources,
  { errors, files }: CheckedFixture = checkFixture(fixture),
): LoadedProtocol {
  expect(errors).toEqual([]);
  const emitted = files.map(({ path, text }) => [path, text] as const);
  const modules = new ModulesInMemory([...Object.entries(fixture.files), ...emitted]);
  const start: LoadedProtocol["start"] = (owner = "process") => {
    const rewritten = modules.loadDefault("rewritten/index.ts") as RewrittenSystem;
    const watch = guardCode({ constants: rewritten.constants ?? [], frozenRoles: rolesToFreeze(rewritten) }, owner);
    return (act) => {
      act?.();
      const change = watch?.look();
      if (change !== undefined) throw change;
    };
  };
  return { modules, start };
}

/** Matches Riven's own errors, and those of V8 for a frozen object. */
export const STOPPED = /is frozen|has changed since|read only|not extensible|Cannot (?:redefine|delete)/;

/**
 * Tests whether the compiler refuses a fixture, or else the runtime refuses to start it.
 *
 * @param application Code that runs before the start. It sees the exports of the protocol as `protocol`.
 */
export function isStopped(fixture: Sources, application = ""): boolean {
  const checked = checkFixture(fixture);
  if (checked.errors.length > 0) return checked.errors.some(({ code }) => /^RVN(?:3|10[68]|431)/.test(code));
  const files = { ...fixture.files, "app.ts": `import * as protocol from "./protocol.ts"; ${application}` };
  const { modules, start } = loadProtocol({ ...fixture, files }, checked);
  modules.load("app.ts");
  try {
    start();
    return false;
  } catch (error) {
    if (!STOPPED.test(String(error))) throw error;
    return true;
  }
}
