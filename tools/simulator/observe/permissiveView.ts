/**
 * The view of a record or an array that is tracked only for an observer. A deployed handler has the container itself,
 * so this view permits the changes that no rollback can undo, such as `Object.freeze(order.items)`.
 *
 * The engine lets a proxy report a fixed property, or refuse new ones, only if its target does. Each of these views
 * therefore has a target of its own, to which it copies such facts.
 */
import { printable, type ViewTracker, type ViewTraps } from "../../../runtime/index.ts";

type Name = string | symbol;

export function permissiveView<T extends object>(raw: T, traps: ViewTraps<T>, tracker: ViewTracker): T {
  const target = (Array.isArray(raw) ? [] : Object.create(Reflect.getPrototypeOf(raw))) as T;
  return new Proxy(printable(target), new PermissiveTraps(raw, traps, tracker));
}

class PermissiveTraps<T extends object> implements ProxyHandler<T> {
  private hasCopies = false;

  constructor(
    private readonly raw: T,
    private readonly traps: ViewTraps<T>,
    private readonly tracker: ViewTracker,
  ) {}

  get(target: T, name: Name, view: unknown): unknown {
    const value: unknown = this.traps.get(target, name, view);
    return this.hasCopies && isFixed(target, name) ? Reflect.get(target, name) : value;
  }

  set(target: T, name: Name, value: unknown, view: unknown): boolean {
    if (typeof name === "symbol") return Reflect.set(this.raw, name, value);
    return !isFixed(this.raw, name) && this.traps.set(target, name, value, view);
  }

  has(target: T, name: Name): boolean {
    return this.traps.has(target, name);
  }

  ownKeys(target: T): ArrayLike<Name> {
    if (!Object.isExtensible(target)) this.copyAll(target);
    return this.traps.ownKeys(target);
  }

  getOwnPropertyDescriptor(target: T, name: Name): PropertyDescriptor | undefined {
    const property = this.traps.getOwnPropertyDescriptor(target, name);
    // The target of a frozen record is closed only once code asks, because copying is slow, and most code does not.
    if (Object.isExtensible(target) && !(this.hasCopies && Object.hasOwn(target, name))) return property;
    this.copy(target, name);
    return Reflect.getOwnPropertyDescriptor(target, name);
  }

  deleteProperty(target: T, name: Name): boolean {
    const { raw } = this;
    if (Object.isExtensible(raw)) return this.traps.deleteProperty(target, name);
    if (!Reflect.deleteProperty(raw, name)) return false;
    this.noteWrite(name, undefined);
    return Reflect.deleteProperty(target, name);
  }

  defineProperty(target: T, name: Name, property: PropertyDescriptor): boolean {
    const { raw, tracker } = this;
    const hasValue = "value" in property;
    const stored = hasValue ? { ...property, value: tracker.adopt(property.value, raw, String(name)) } : property;
    if (!Reflect.defineProperty(raw, name, stored)) return false;
    if (hasValue) this.noteWrite(name, stored.value);
    this.copy(target, name);
    return true;
  }

  isExtensible(target: T): boolean {
    if (!Object.isExtensible(this.raw)) this.copyAll(target);
    return Object.isExtensible(target);
  }

  preventExtensions(target: T): boolean {
    Object.preventExtensions(this.raw);
    this.copyAll(target);
    return true;
  }

  setPrototypeOf(target: T, prototype: object | null): boolean {
    return Reflect.setPrototypeOf(this.raw, prototype) && Reflect.setPrototypeOf(target, prototype);
  }

  private copy(target: T, name: Name): void {
    const { raw, tracker } = this;
    const property = Reflect.getOwnPropertyDescriptor(raw, name);
    this.hasCopies = true;
    if (property === undefined) return void Reflect.deleteProperty(target, name);
    const isExposed = "value" in property && typeof name === "string";
    const shown = isExposed ? { ...property, value: tracker.expose(property.value, raw, name) } : property;
    Reflect.defineProperty(target, name, shown);
  }

  private copyAll(target: T): void {
    for (const name of new Set([...Reflect.ownKeys(target), ...Reflect.ownKeys(this.raw)])) this.copy(target, name);
    Object.preventExtensions(target);
  }

  private noteWrite(name: Name, value: unknown): void {
    if (typeof name === "string") this.tracker.listener?.noteWrite(this.raw, name, value);
  }
}

function isFixed(object: object, name: Name): boolean {
  const property = Reflect.getOwnPropertyDescriptor(object, name);
  return property?.configurable === false && property.writable === false;
}
