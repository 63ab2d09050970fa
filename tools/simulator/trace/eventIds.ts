/** Assigns ids to events. An event has one id from when it is first enabled until it occurs. */
export class EventIds {
  #next = 0;
  readonly #ids = new Map<object, number>();
  readonly #objects = new Map<number, object>();

  next(): number {
    return this.#next++;
  }

  /** Returns the id of the pending event that `object` represents. */
  of(object: object): number {
    const known = this.#ids.get(object);
    if (known !== undefined) return known;
    const id = this.next();
    this.#ids.set(object, id);
    this.#objects.set(id, object);
    return id;
  }

  /** Notes that an event has occurred, so that its object next represents a new event. */
  retire(id: number): void {
    const object = this.#objects.get(id);
    if (object === undefined) return;
    this.#objects.delete(id);
    this.#ids.delete(object);
  }
}
