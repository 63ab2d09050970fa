/** A minimal test framework for the unit tests of the analyses and rules. It collects tests as repeatable functions. */
import { format } from "node:util";

export interface Test {
  readonly name: string;
  readonly run: () => unknown;
}

type Body = (...values: readonly unknown[]) => unknown;

interface Define {
  (name: string, run: () => unknown): void;
  readonly each: (rows: readonly unknown[]) => (name: string, body: Body) => void;
}

export interface Framework {
  readonly describe: Define;
  readonly it: Define;
  readonly test: Define;
}

/** Returns the tests that `load` defines, in order and with unique names. */
export function collectTests(load: (framework: Framework) => void): readonly Test[] {
  const tests = new Map<string, Test>();
  let around: readonly string[] = [];
  const define = (name: string, run: () => unknown): void => {
    const full = [...around, name].join(" › ");
    const unique = tests.has(full) ? `${full} (${String(tests.size)})` : full;
    tests.set(unique, { name: unique, run });
  };
  const describe = (name: string, inside: () => unknown): void => {
    const outside = around;
    around = [...around, name];
    inside();
    around = outside;
  };
  const it = withEach(define);
  load({ describe: withEach(describe), it, test: it });
  return [...tests.values()];
}

function withEach(define: (name: string, run: () => unknown) => void): Define {
  const each: Define["each"] = (rows) => (name, body) => {
    for (const row of rows) {
      const values: readonly unknown[] = Array.isArray(row) ? row : [row];
      const shown = values.slice(0, name.split("%s").length - 1);
      define(format(name, ...shown), () => body(...values));
    }
  };
  return Object.assign(define, { each });
}
