import { callerFile } from "./callerFile.ts";
import { markRole } from "./markers.ts";
import type { ComponentStep } from "./plan.ts";

/** The name of a parameter, a path such as `"order.sku"`, or a list of those. */
type Columns = string | readonly string[];

/**
 * The options of {@link Service}, which are those of a plan's component. Their values must be literals,
 * or predictors. With `ahead` alone, the class is not partitioned, and only gets a front.
 */
export interface ServiceOptions<R = object, A extends readonly unknown[] = never[]> extends Pick<
  ComponentStep<R, A>,
  "ahead" | "borrows" | "isolated" | "order" | "restart"
> {
  /**
   * The key that selects the partition of a call. If the methods name it differently, give one for each method.
   *
   * @defaultValue A legal key that the compiler chooses.
   */
  readonly by?: Columns | { readonly [method: string]: Columns };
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
export function Service<R, A extends readonly unknown[]>(
  _options: ServiceOptions<NoInfer<R>, NoInfer<A>> = {},
): (target: abstract new (...configuration: A) => R, context?: ClassDecoratorContext) => void {
  return markRole("@Service", { external: false, isService: true }, callerFile(Service)) as () => void;
}
