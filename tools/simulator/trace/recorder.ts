import type { CellAspect, CellStep, DeployedInstance, DeployedNode } from "../../../runtime/index.ts";
import type { CellPath, StateObserver } from "../observe/stateObserver.ts";
import { entry } from "../../collections.ts";
import type { Access, AccessKind, Cell } from "./access.ts";
import { printObserved, printStep } from "./observed.ts";
import { nameOf, type PendingTimer } from "../host/simulatedClock.ts";

/** Records the accesses of handlers in order, and interns their cells. */
export class Recorder {
  #sequence = 0;
  #accesses: Access[] = [];
  #resumed: string | undefined;
  readonly #cells = new Map<DeployedNode, Map<string, Cell>>();
  /** Caches cells by parent and key, because building their names is slow. */
  readonly #children = new Map<Cell, Map<CellStep, Cell>>();

  observerFor(instance: DeployedInstance): StateObserver {
    return {
      onRead: (path, aspect, value) => this.#add(instance, path, aspect, "read", value),
      onWrite: (path, aspect, value, commutes) =>
        this.#add(instance, path, aspect, commutes ? "commute" : "write", value),
      onResume: (handler) => (this.#resumed = handler),
    };
  }

  /**
   * Records an access to a one-shot timer. A timer is an ordinary cell: setting, clearing and firing it do not commute.
   */
  timer(instance: DeployedInstance, timer: PendingTimer, kind: "read" | "write", value: string): void {
    const cell = this.#intern(instance.node, "", `timer ${nameOf(timer)}`, "value", undefined);
    this.#push(instance, cell, kind, value);
  }

  get lastCell(): string | undefined {
    return this.#accesses.at(-1)?.cell.name;
  }

  /** Removes and returns the accesses recorded since the previous call. */
  take(): Access[] {
    const accesses = this.#accesses;
    this.#accesses = [];
    this.#resumed = undefined;
    return accesses;
  }

  #add(instance: DeployedInstance, path: CellPath, aspect: CellAspect, kind: AccessKind, value: unknown): void {
    this.#push(instance, this.#cellOf(instance.node, path, aspect), kind, printObserved(value, aspect));
  }

  #push(instance: DeployedInstance, cell: Cell, kind: AccessKind, value: string): void {
    const access = { cell, instance, kind, value, sequence: this.#sequence++ };
    this.#accesses.push(this.#resumed === undefined ? access : { ...access, continuationOf: this.#resumed });
  }

  #cellOf(node: DeployedNode, { field, keys }: CellPath, aspect: CellAspect): Cell {
    let cell = this.#intern(node, field, field, "value", undefined);
    for (const key of keys) cell = this.#childOf(cell, key);
    return aspect === "value" ? cell : this.#intern(node, field, `${cell.name}.${aspect}`, aspect, cell);
  }

  #childOf(cell: Cell, step: CellStep): Cell {
    const children = entry(this.#children, cell, () => new Map());
    return entry(children, step, () =>
      this.#intern(cell.node, cell.field, `${cell.name}[${printStep(step)}]`, "value", cell),
    );
  }

  #intern(node: DeployedNode, field: string, name: string, aspect: CellAspect, parent: Cell | undefined): Cell {
    const cells = entry(this.#cells, node, () => new Map());
    return entry(cells, name, () => ({ node, field, name, aspect, parent }));
  }
}
