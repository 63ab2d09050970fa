/**
 * Requires each key that a handler uses to equal the routing key of its message. That also finds the violations which
 * happen to stay within one partition.
 */
import { OwnershipCheck, printKey, type HandlerPermissions, type KeyValue } from "../../../runtime/index.ts";

export class ExactOwnership extends OwnershipCheck {
  /** Undefined while the running code has no routing key. */
  #routed: { readonly key: KeyValue } | undefined;

  override begin(scope: HandlerPermissions, payload: unknown, from: { readonly id: string } | undefined): void {
    super.begin(scope, payload, from);
    this.epoch++;
    this.#routed = undefined;
    try {
      if (scope.key !== undefined && from !== undefined) this.#routed = { key: scope.key(payload as never, from) };
    } catch {
      // The message has no key; see `partitionOfMessage`.
    }
  }

  override save(): () => void {
    const restore = super.save();
    const routed = this.#routed;
    return () => {
      restore();
      this.#routed = routed;
    };
  }

  override owns(key: unknown): boolean {
    return this.#routed === undefined ? super.owns(key) : isSameKey(key, this.#routed.key);
  }

  override get ownsKeyless(): boolean {
    return this.#routed === undefined && super.ownsKeyless;
  }

  override explain(key: KeyValue): string {
    if (this.#routed === undefined) return super.explain(key);
    return `although its message is routed by the key ${printKey(this.#routed.key)}`;
  }
}

/** Compares as the routing hash does: tuples by their segments, and 0 and NaN each as one value. */
function isSameKey(a: unknown, b: unknown): boolean {
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((segment, index) => isSameKey(segment, b[index]));
  return a === b || Object.is(a, b);
}
