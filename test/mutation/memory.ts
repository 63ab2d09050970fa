/**
 * Replaces `WeakMap` during mutation testing. The analyses cache their results by role or effect, and each mutant must
 * compute its own.
 */
export interface Switch {
  readonly activeMutant?: string | undefined;
}

/** @param mutants Identifies the active mutant. */
export function memoryOf(mutants: Switch): WeakMapConstructor {
  class Memory<K extends WeakKey, V> extends WeakMap<K, V> {
    private known = new WeakMap<K, V>();
    private mutant: string | undefined = undefined;

    override get(key: K): V | undefined {
      return this.ofMutant().get(key);
    }

    override has(key: K): boolean {
      return this.ofMutant().has(key);
    }

    override set(key: K, value: V): this {
      this.ofMutant().set(key, value);
      return this;
    }

    override delete(key: K): boolean {
      return this.ofMutant().delete(key);
    }

    private ofMutant(): WeakMap<K, V> {
      if (this.mutant !== mutants.activeMutant) {
        this.known = new WeakMap();
        this.mutant = mutants.activeMutant;
      }
      return this.known;
    }
  }
  return Memory;
}
