/** The options of the decorators, and what they record about a class. */
import type { RoleClass } from "./binding.ts";

/** The metadata that `@Role` records. */
export interface RoleDescription {
  readonly name: string;
  readonly external: boolean;
  /** The class has `@Service` in place of `@Role`. */
  readonly isService?: true;
  /** The value of that option of `@Service`. */
  readonly ahead?: unknown;
  /** The deadline, in milliseconds, of each handler of an external role that replies. */
  readonly asks?: ReadonlyMap<string, number>;
}

/** The options of {@link On}. */
export interface OnOptions {
  /**
   * The names of the method's parameters, if it takes anything other than one object and the sender. Callers then pass
   * separate arguments, and the payload has one property for each. The methods of a service need no such list.
   *
   * @example
   * ```ts
   * @Ask({ parameters: ["key", "seconds"] }) lock(key: string, seconds = 30): boolean
   * ```
   */
  readonly parameters?: readonly string[];
  /**
   * Whether the external roles may send the message. A handler that takes a sender names its senders in the type of that
   * parameter instead. The option is required if only opaque code might send the message.
   *
   * @defaultValue true if no role sends the message, and false otherwise
   * @example
   * ```ts
   * @Ask({ parameters: ["key"], external: true }) get(key: string): string | undefined
   * ```
   */
  readonly external?: boolean;
}

/** The event that activates a handler. */
export type Trigger =
  /** `deadline`, in milliseconds, is present exactly when the handler replies (`@Ask`). */
  | ({
      readonly kind: "message";
      readonly fifo: boolean;
      readonly deadline?: number;
      readonly isDeadlineSet?: true;
    } & OnOptions)
  | { readonly kind: "every"; readonly milliseconds: number }
  /** A one-shot timer, scheduled by `this.timers.<timer>.set(…)`. */
  | { readonly kind: "after"; readonly timer: string }
  | { readonly kind: "start" }
  | { readonly kind: "recover" };

/**
 * A functional dependency between the columns of messages: equal values of all of `from` imply equal values of `to`.
 */
export interface Dependency {
  readonly from: readonly string[];
  readonly to: string;
  /** The handlers, in alphabetical order, whose messages obey one and the same function. */
  readonly handlers: readonly string[];
}

/** The options of {@link Ask}. */
export interface AskOptions extends OnOptions {
  /**
   * The time for which a caller waits for the reply, in milliseconds.
   *
   * @defaultValue 5000. A service on threads has no limit, because no message can be lost there.
   */
  readonly deadline?: number;
}

/** The options of {@link Role}. */
export interface RoleOptions {
  /**
   * Places the role outside the system. The messages that external roles send and receive form the observable history,
   * which every rewrite preserves.
   *
   * An external role is an abstract class whose abstract methods are its handlers. An application or a benchmark
   * supplies the subclass.
   *
   * @defaultValue false
   */
  readonly external?: boolean;
  /**
   * The methods of an external role that reply, as {@link Ask} handlers do. An abstract method cannot have a decorator.
   *
   * @example
   * ```ts
   * @Role({ external: true, asks: ["charge"], deadline: 2000 })
   * export abstract class Bank {
   *   abstract charge(m: { account: string; cents: number }): Promise<{ ok: boolean }>;
   * }
   * ```
   */
  readonly asks?: readonly string[];
  /**
   * The deadline of the methods in `asks`, in milliseconds.
   *
   * @defaultValue 5000
   */
  readonly deadline?: number;
}

/** A class decorator that works as both a standard and a legacy decorator. */
export type ClassMarker = (target: RoleClass, context?: ClassDecoratorContext) => void;

/** A method decorator that works as both a standard and a legacy decorator. */
export interface MethodMarker {
  (method: (...args: never[]) => unknown, context: ClassMethodDecoratorContext): void;
  (prototype: object, name: string | symbol, descriptor: PropertyDescriptor): void;
}

/** A field decorator that works as both a standard and a legacy decorator. */
export interface FieldMarker {
  (value: undefined, context: ClassFieldDecoratorContext): void;
  (prototype: object, name: string | symbol): void;
}

/**
 * The options of {@link Durable}.
 *
 * @example
 * ```ts
 * @Durable({ classes: () => [Account] }) private readonly accounts = new Map<string, Account>();
 * ```
 */
export interface DurableOptions {
  /**
   * The classes of the instances that handlers store in the field. Recovery finds a class by its name, among these and
   * the classes of the initial values.
   */
  readonly classes?: () => readonly { readonly name: string; readonly prototype: object }[];
}
