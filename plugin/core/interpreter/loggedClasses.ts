/**
 * Decides whether recovery can restore the class of each instance in a durable field. The log knows the classes that
 * `@Durable` lists, and those that the durable fields of its component hold when the constructor returns.
 *
 * Accepted, because `Job` is listed:
 *
 *     class Job { id = ""; }
 *     @Durable({ classes: () => [Job] }) private queue = new Map<string, object>();
 *     @On() add(m: { id: string }) { if (!(this.queue.get(m.id) instanceof Job)) this.queue.set(m.id, new Job()); }
 *
 * Opaque, because a restart would turn the instance into a record, and the handler can tell:
 *
 *     class Job { id = ""; }
 *     @Durable() private queue = new Map<string, object>();
 *     @On() add(m: { id: string }) { if (!(this.queue.get(m.id) instanceof Job)) this.queue.set(m.id, new Job()); }
 *
 * The heap also describes the instances that a constructor creates only for some arguments, so an initial instance does
 * not always prove that the log knows its class.
 */
import type { OpaqueConstruct } from "../../model/effect.ts";
import type { Span } from "../../model/span.ts";
import type { FieldDeclaration } from "../declarations.ts";
import { classNamesOf, isClassObserved, isDataInstance, mayBeDataInstance } from "../domain/classes.ts";
import type { Heap, HeapObject } from "../domain/heap.ts";
import { NOTHING, type Type } from "../domain/types.ts";
import type { Instance } from "../memory/activation.ts";
import { usableFrom } from "../memory/helpers.ts";
import { heldBy, objectsByField } from "./instances.ts";

export class LoggedClasses {
  readonly #instance: Instance;
  readonly #fields: readonly FieldDeclaration[];
  readonly #initial: ReadonlyMap<string, readonly HeapObject[]>;
  /**
   * The initial objects that a handler can obtain only from their field. If one exists, the log has seen its class
   * there.
   */
  readonly #own: ReadonlyMap<string, readonly HeapObject[]>;
  /** The prototypes that the log of each field knows, whatever the constructor's arguments. */
  readonly #certain: ReadonlyMap<string, readonly HeapObject[]>;

  /** The constructor of the role must have just returned. */
  constructor(heap: Heap, instance: Instance, fields: readonly FieldDeclaration[]) {
    this.#instance = instance;
    this.#fields = fields.filter(({ isDurable }) => isDurable);
    this.#initial = objectsByField(instance);
    this.#own = new Map(this.#fields.map(({ name }) => [name, heldOnlyBy(instance, name)]));
    this.#certain = new Map(
      this.#fields.map(({ name, classes }) => [
        name,
        [
          ...classes.flatMap((listed) => (listed === undefined ? [] : onlyPrototype(heap, listed))),
          ...certainPrototypes(instance.root?.properties.get(name) ?? NOTHING, new Set()),
        ],
      ]),
    );
  }

  mayRestore(className: string): boolean {
    return this.#fields.some((field) => this.#mayKnow(field, className));
  }

  #mayKnow({ name, classes }: FieldDeclaration, className: string): boolean {
    const known = [...classes, ...(this.#initial.get(name) ?? []).flatMap(classNamesOf)];
    return known.includes(className) || known.includes(undefined);
  }

  /** Names an instance in a field whose class the log may not know, so that storing it throws. */
  refusedIn(field: string): string | undefined {
    const [name] = this.#doubtfulIn(field)
      .filter((object) => !isDataInstance(object))
      .flatMap(classNamesOf);
    return name === undefined ? undefined : `an instance of the unlisted class \`${name}\``;
  }

  /**
   * Finds the instances that a restart may turn into records, and those whose class only another component might know.
   */
  lost(span: Span): readonly OpaqueConstruct[] {
    return this.#fields.flatMap(({ name: field }) => {
      const elsewhere = this.#fields.filter(({ name }) => name !== field);
      const mayLoseClass = (object: HeapObject): boolean => {
        if (mayBeDataInstance(object) && isClassObserved(object)) return true;
        if (isDataInstance(object)) return false;
        return classNamesOf(object).some((name) => elsewhere.some((other) => this.#mayKnow(other, name)));
      };
      return this.#doubtfulIn(field)
        .filter(mayLoseClass)
        .flatMap(classNamesOf)
        .map((name) => ({
          why: {
            what: `an instance of \`${name}\` in \`${field}\`, whose class recovery may not find`,
            fix: "list it in `@Durable`",
          },
          span,
        }));
    });
  }

  #doubtfulIn(field: string): readonly HeapObject[] {
    const [own = [], certain = []] = [this.#own.get(field), this.#certain.get(field)];
    return heldBy(this.#instance, field).filter(
      (object) =>
        object.origin !== "restored" &&
        !own.includes(object) &&
        !prototypesIn(object).every((prototype) => certain.includes(prototype)),
    );
  }
}

/** Lists the objects that the constructor has created or received, and has left in one field only. */
function heldOnlyBy(instance: Instance, field: string): readonly HeapObject[] {
  const { root } = instance;
  if (root === undefined) return [];
  const others = [...root.properties].flatMap(([name, { objects }]) => (name === field ? [] : objects));
  const elsewhere = usableFrom([...others, ...(root.callbacks ?? [])], [root]);
  return heldBy(instance, field).filter((object) => object.origin === "constructor" && !elsewhere.has(object));
}

function prototypesIn({ prototype }: HeapObject): readonly HeapObject[] {
  return typeof prototype === "object" ? prototype.objects : [];
}

/** Returns the prototype of the class with a name, unless several classes have that name. */
function onlyPrototype(heap: Heap, name: string): readonly HeapObject[] {
  const all = [...heap.all()].flatMap(({ callee, properties }) =>
    callee?.kind === "closure" && properties.has("prototype") && callee.closure.code().name === name
      ? (properties.get("prototype")?.objects ?? [])
      : [],
  );
  return new Set(all).size === 1 ? all : [];
}

/** Lists the prototypes of which every value of a type holds an instance. A collection may be empty. */
function certainPrototypes({ bits, objects }: Type, seen: Set<HeapObject>): readonly HeapObject[] {
  if (bits !== 0 || objects.some((object) => seen.has(object) || object.kind !== "record")) return [];
  for (const object of objects) seen.add(object);
  const [first = [], ...others] = objects.map((object) => [
    ...(prototypesIn(object).length === 1 ? prototypesIn(object) : []),
    ...[...object.properties.values()].flatMap((type) => certainPrototypes(type, seen)),
  ]);
  return first.filter((prototype) => others.every((other) => other.includes(prototype)));
}
