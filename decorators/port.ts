/** Ports: external roles whose requests are answered inside the asking process. */
import { currentBinding, isInsideNode } from "./binding.ts";
import { deadlineOf } from "./markers.ts";
import type { AskOptions } from "./markerTypes.ts";
import { standIn, unconnectedPort } from "./standIns.ts";

/** Exists only in types, where it tells a port from the object behind it. */
declare const IS_PORT: unique symbol;

/** The result of {@link port}. Calling one of its methods makes a request. */
export type Port<T> = T & { readonly [IS_PORT]?: true };

/**
 * Declares a service that handlers may await, such as a repository or an HTTP client. Call it in a field initialiser,
 * and supply the implementation in the `ports` of the system or of `start`.
 *
 * Each method that a handler calls takes plain data, and returns a promise of plain data. A call runs at most once,
 * outside the handler. After its deadline, the outcome is unknown. A service on threads has none by default.
 *
 * @throws RangeError when the deadline is not a positive, finite number.
 * @example
 * ```ts
 * private readonly orders = port<OrderRepository>("orders", { deadline: 2000 });
 *
 * @Ask() async total(m: { id: string }): Promise<number> {
 *   return (await this.orders.find(m.id))?.total ?? 0;
 * }
 * ```
 */
export function port<T extends object>(name: string, options: Pick<AskOptions, "deadline"> = {}): Port<T> {
  if (!isInsideNode()) return standIn(unconnectedPort(name)) as Port<T>;
  const deadline = options.deadline === undefined ? undefined : deadlineOf(`the port ${name}`, options);
  return currentBinding("port").port(name, deadline) as Port<T>;
}
