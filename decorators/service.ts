import { callerFile } from "./callerFile.ts";
import { markRole } from "./markers.ts";
import type { ComponentStep } from "./planTypes.ts";

/** The name of a parameter, a path such as `"order.sku"`, or a list of those. */
type Columns = string | readonly string[];

/** A predictor for each of some methods. It takes the method's parameters, and its `this` is the service. */
type ServicePredictors<R> = {
  readonly [M in keyof R]?: R[M] extends (...parameters: infer P) => unknown
    ? (this: R, ...parameters: P) => unknown
    : never;
};

/** The options of {@link Service}. Their values must be literals, or predictors. */
export interface ServiceOptions<R = object, A extends readonly unknown[] = never[]> extends Pick<
  ComponentStep<R, A>,
  "borrows" | "isolated" | "order" | "restart"
> {
  /**
   * Keeps the class whole on one thread, and has other threads make its `pure` calls while a call waits in the queue.
   * The methods run in the order of their calls. Beside another option, this one has no effect.
   *
   * A predictor makes the pure calls that it expects of its method. It may read the state through `this`, but must
   * change nothing. A wrong prediction or an exception costs only time. The predictors may also be the result of a
   * function, which receives the arguments of the constructor.
   *
   * @example
   * ```ts
   * @Service({ ahead: { transfer: function (deed, to, proof) { isSigned(this.owners.get(deed) ?? "", to, proof); } } })
   * ```
   */
  readonly ahead?: ServicePredictors<R> | ((...configuration: A) => ServicePredictors<R>);
  /**
   * The key that selects the partition of a call. If the methods name it differently, give one for each method.
   *
   * @defaultValue A legal key that the compiler chooses.
   */
  readonly by?: Columns | { readonly [method: string]: Columns };
  /**
   * Has Riven run the promises and timers of the class, which then follows the rules of roles, and may use their features,
   * such as `@Every`. A service with a `@Durable()` field or with `borrows` is hosted without this option.
   */
  readonly hosted?: true;
}

/**
 * Marks a class as a service: a role with one node, which only the application calls. The compiler divides its state
 * by a key, or says why it cannot. `service` of `riven/runtime` runs the partitions on the machine's cores.
 *
 * A service needs no plan, no `run.ts` and no external role, and its `@Ask` methods need not list their parameters.
 *
 * @example
 * ```ts
 * @Service()
 * export class Visits {
 *   private readonly counts = new Map<string, number>();
 *
 *   @Ask() count(page: string): number {
 *     const count = (this.counts.get(page) ?? 0) + 1;
 *     this.counts.set(page, count);
 *     return count;
 *   }
 * }
 * ```
 */
export function Service<R, A extends readonly unknown[]>({ ahead }: ServiceOptions<NoInfer<R>, NoInfer<A>> = {}): (
  target: abstract new (...configuration: A) => R,
  context?: ClassDecoratorContext,
) => void {
  const kind = { external: false, isService: true, ...(ahead && { ahead }) } as const;
  return markRole("@Service", kind, callerFile(Service)) as (target: unknown, context: unknown) => void;
}
