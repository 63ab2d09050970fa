import { boundGlobals } from "./ambient.ts";

/**
 * Waits for the first `n` of several promises to fulfil.
 *
 * @returns A promise of the first `n` values, in the order of their arrival. It rejects with an `AggregateError` of the
 *   rejections as soon as fewer than `n` of the promises can still fulfil.
 * @example
 * ```ts
 * @Ask() async read(m: { key: string }): Promise<number> {
 *   const copies = await quorum(2, [...this.replicas].map((replica) => replica.get(m)));
 *   return Math.max(...copies.map(({ version }) => version));
 * }
 * ```
 */
export function quorum<T>(n: number, promises: Iterable<T | PromiseLike<T>>): Promise<Awaited<T>[]> {
  const { Promise } = boundGlobals();
  return new Promise((resolve, reject) => {
    const all = [...promises];
    const values: Awaited<T>[] = [];
    const errors: unknown[] = [];
    const decide = (): void => {
      if (values.length >= n) resolve([...values]);
      else if (!(all.length - errors.length >= n)) {
        reject(new AggregateError(errors, `A quorum of ${String(n)} out of ${String(all.length)} is impossible.`));
      }
    };
    const recordIn =
      <V>(list: V[]) =>
      (outcome: V): void => {
        list.push(outcome);
        decide();
      };
    for (const promise of all) Promise.resolve(promise).then(recordIn(values), recordIn(errors));
    decide();
  });
}
