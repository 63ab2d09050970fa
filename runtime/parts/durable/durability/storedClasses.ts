/** Maps the instances in durable state to the names of their classes, and back. */
import { classNameOf } from "../../../wire/codec/plainData.ts";

/** The classes that a log may name. */
export interface StoredClasses {
  /** Returns undefined if recovery could not find the class with this prototype. */
  nameOf(prototype: object): string | undefined;
  /** @throws Error when there is no such class. */
  prototypeOf(name: string): object;
}

/** The classes of one component: those that `@Durable` lists, and those of the initial values. */
export class KnownClasses implements StoredClasses {
  readonly #names = new Map<object, string>();
  readonly #prototypes = new Map<string, object>();

  /** @throws Error when another class has the same name. */
  add(prototype: object): void {
    if (this.#names.has(prototype)) return;
    const name = classNameOf(prototype);
    if (this.#prototypes.has(name))
      throw new Error(`The durable state has two classes named ${name}, which a log cannot tell apart. Rename one.`);
    this.#names.set(prototype, name);
    this.#prototypes.set(name, prototype);
  }

  nameOf(prototype: object): string | undefined {
    return this.#names.get(prototype);
  }

  prototypeOf(name: string): object {
    const prototype = this.#prototypes.get(name);
    if (prototype !== undefined) return prototype;
    throw new Error(
      `The stored state has an instance of ${name}, and no durable field lists that class. ` +
        `Write @Durable({ classes: () => [${name}] }), or convert the state with riven migrate. ` +
        "If the class is listed, check that no minifier has renamed it.",
    );
  }
}

const standIns = new Map<string, object>();

export function isStandIn(prototype: object | null): prototype is object {
  return prototype !== null && standIns.get(classNameOf(prototype)) === prototype;
}

/** For tools that read and write logs without the protocol's code. Each name stands for a class without methods. */
export const ANY_CLASS: StoredClasses = {
  nameOf: classNameOf,
  prototypeOf(name) {
    // oxlint-disable-next-line typescript/no-extraneous-class -- only its name matters
    const prototype = standIns.get(name) ?? Object.defineProperty(class {}, "name", { value: name }).prototype;
    standIns.set(name, prototype);
    return prototype;
  },
};
