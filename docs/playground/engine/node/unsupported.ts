let listener: ((message: string) => void) | undefined;

/**
 * Reports each use of a missing feature, even if its error is caught. The original and the rewrite would both throw,
 * which the verifier would take for agreement.
 */
export function onUnsupported(report: (message: string) => void): void {
  listener = report;
}

export function unsupported(feature: string): never {
  const message = `The playground does not have ${feature}. Install Riven to run this code.`;
  listener?.(message);
  throw new Error(message);
}

/** Completes an object with functions that throw. They can also be extended, like the classes that they stand for. */
export function withStubs<T extends object>(name: string, members: T): T {
  return new Proxy(members, {
    get(target, key): unknown {
      if (key in target || typeof key === "symbol") return Reflect.get(target, key);
      return function stub() {
        unsupported(`${name}.${key}`);
      };
    },
  });
}
