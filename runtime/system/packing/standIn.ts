/**
 * Stands for an object that no thread can restore, such as an instance with `#` fields. Its own thread has read some of
 * its members, and the stand-in repeats their outcomes. Any other use throws, so it never gives a wrong answer.
 */
export type MemberOutcome = readonly [isCall: boolean, hasThrown: boolean, value: unknown];

export type MemberOutcomes = ReadonlyMap<PropertyKey, MemberOutcome>;

export const outcomesOfStandIns = new WeakMap<object, MemberOutcomes>();

function refuse(): never {
  throw new TypeError(
    "A method that reads the entries of all threads has used an object that cannot be copied. " +
      "Use only its properties, its getters and its methods, or keep plain data in the entries.",
  );
}

const TRAPS: ProxyHandler<object> = {
  get(_, name, standIn: object): unknown {
    const [isCall, hasThrown, value] = outcomesOfStandIns.get(standIn)?.get(name) ?? refuse();
    const repeat = (): unknown => {
      if (hasThrown) throw value;
      return value;
    };
    return isCall ? repeat : repeat();
  },
  apply: refuse,
  getOwnPropertyDescriptor: refuse,
  getPrototypeOf: refuse,
  has: refuse,
  ownKeys: refuse,
};

export function createStandIn(isFunction: boolean): object {
  return new Proxy(isFunction ? refuse : {}, TRAPS);
}
