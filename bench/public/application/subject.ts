/** An instance of a wrapper. The first argument of each method, and of the event `output`, is the key. */
export type Instance = Readonly<Record<string, (...args: readonly unknown[]) => unknown>>;

export async function importWrapper(subject: string): Promise<new () => Instance> {
  const exports = (await import(`../subjects/${subject}/wrapper.js`)) as Readonly<Record<string, new () => Instance>>;
  const [wrapper] = Object.values(exports);
  if (wrapper === undefined) throw new Error(`The wrapper of ${subject} exports no class.`);
  return wrapper;
}

export function invoke(instance: Instance, method: string, args: readonly unknown[]): unknown {
  return (instance[method] as Instance[string])(...args);
}
