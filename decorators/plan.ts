/**
 * Plans state which code moves to its own component and how its state is partitioned. The compiler finds a rule that
 * proves each step safe, or refuses the step. It reads plans from the source without running them, so values must be
 * literals.
 */
import type { ComponentStep, Plan } from "./planTypes.ts";

/**
 * Declares how to decouple and partition a role. The default export of `riven.plan.ts` is one plan or an array of
 * plans.
 *
 * @param components The steps, by component name. `main` is the component that keeps the role's address.
 * @example
 * ```ts
 * export default plan(Leader, {
 *   collector: { moves: ["voted"], by: "id", into: 3 },
 * });
 * ```
 */
export function plan<R, A extends readonly unknown[] = never[]>(
  role: abstract new (...configuration: A) => R,
  components: { readonly [component: string]: ComponentStep<NoInfer<R>, NoInfer<A>> },
): Plan<R> {
  return { role, components } as unknown as Plan<R>;
}
