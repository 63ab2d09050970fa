/** Returns a function that looks a method up at each call, because a test may replace it while the service runs. */
export function currentMethod(object: object, name: string): (this: object, ...values: unknown[]) => unknown {
  return function (...values): unknown {
    return Reflect.apply(Reflect.get(object, name) as () => unknown, this, values);
  };
}
