/** Compares what the compiler concludes about changed classes with V8. */
import { openInMemory } from "../../support/openInMemory.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { Random } from "../generate/random.ts";
import { ModulesInMemory } from "../inMemory.ts";
import { DECLARATIONS, generateChange, KEYS, QUERIES } from "./generateChange.ts";

export type Examined =
  | { readonly kind: "invalid" | "refused" | "refused without the change" }
  | { readonly kind: "failed"; readonly why: string; readonly files: { readonly [path: string]: string } };

/** The results of a handler. Each is safe to partition by `id`, unless a change has altered its key or given it an effect. */
export const RESULTS: readonly string[] = [
  ...KEYS.map((key) => `this.rooms.get(${key})`),
  ...QUERIES.map((query) => `this.rooms.get(id) ?? (${query})`),
];

/** Lists the results that a change has made unsafe. One that throws does not count. */
function unsafeAfter(change: string): readonly string[] {
  const tests = [
    ...KEYS.map((key) => `(id: string) => ${key} !== id`),
    ...QUERIES.map(
      (query) => `(id: string) => { const before = calls.count; (${query}); return calls.count > before; }`,
    ),
  ];
  const text = `${DECLARATIONS}\n${change}\nexport const tests = [${tests.join()}];`;
  const load = (): readonly string[] => {
    const loaded = new ModulesInMemory([["tests.ts", text]]).load("tests.ts") as {
      readonly tests: readonly ((id: string) => boolean)[];
      readonly act?: () => void;
    };
    loaded.act?.();
    return RESULTS.filter((_, index) => attempt(() => loaded.tests[index]?.("a")) === true);
  };
  return attempt(load) ?? [];
}

function attempt<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}

/** Lists the errors of a plan that partitions by `id`, for a role whose handler returns `result`. */
export function errorsOf(result: string, change: string): readonly string[] {
  const files = {
    "protocol.ts": `import { Ask, Role } from "riven";
      ${DECLARATIONS}
      ${change}
      @Role({ external: true }) export abstract class Client {}
      @Role() export class Server {
        private readonly rooms = new Map<string, number>();
        @Ask() put(m: { id: string }): void { this.rooms.set(m.id, 1); }
        @Ask() get({ id }: { id: string }): unknown { return ${result}; }
      }`,
    "riven.plan.ts": `import { plan } from "riven"; import { Server } from "./protocol.ts";
      export default plan(Server, { main: { by: "id", into: 3 } });`,
  };
  const { diagnostics } = compileProject(openInMemory(files), { typeCheckOutput: false });
  return diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code);
}

/** The emitter refuses to copy `held` with RVN431, which says nothing about the analysis. */
function isRefusal(errors: readonly string[]): boolean {
  return errors.some((code) => code !== "RVN431");
}

/**
 * Draws changes until one makes a result unsafe in V8. The compiler must then refuse to partition by the id.
 *
 * @param distort Replaces the change that the compiler sees, to show that the check can fail.
 */
export function examineChange(seed: number, distort = (change: string): string => change): Examined {
  const random = new Random(seed);
  for (;;) {
    const { change, control } = generateChange(random);
    const unsafe = unsafeAfter(change);
    if (unsafe.length === 0) continue;
    const result = random.pick(unsafe);
    const errors = errorsOf(result, distort(change));
    if (errors.includes("RVN100")) return { kind: "invalid" };
    if (isRefusal(errors))
      return { kind: isRefusal(errorsOf(result, control)) ? "refused without the change" : "refused" };
    return { kind: "failed", why: `${result} is accepted`, files: { change } };
  }
}
