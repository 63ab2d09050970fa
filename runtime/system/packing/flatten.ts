/** Turns a graph of objects into its items; see items.ts. */
import { types } from "node:util";
import { describeFault, joinPath, PayloadError, printKey } from "../../wire/codec/payloadError.ts";
import {
  admitsRecord,
  classOf,
  hasToJson,
  isObject,
  isRawJson,
  kindOf,
  lacksPrototype,
} from "../../wire/codec/plainData.ts";
import { hasNamedProperties, hasTraps, isLeaf, isMatch } from "../../wire/codec/treeWalk.ts";
import { BUILT_IN_VALUES, findBuiltIn } from "./builtInValues.ts";
import { isError, partsOfError, type ErrorProperty, type ErrorRules } from "./errorParts.ts";
import { ARRAY, BUILT_IN, CONSTANT, CONSTRUCTED, END, ERROR, INSTANCE, LEAF, MAP } from "./items.ts";
import { NOT_ENUMERABLE, OMITTED, PRIMITIVE, RECORD, SET, STAND_IN, WITHOUT_PROTOTYPE } from "./items.ts";
import type { SharedExports } from "./sharedExports.ts";
import type { MemberOutcomes } from "./standIn.ts";

/**
 * The treatment of what no thread can restore: a function, or an instance of an unknown class. An error may refer to a
 * socket, so its copy omits that, and throws when it is read. A logger gets its properties.
 */
export type Unknown = "refuse" | "omit" | "flatten";

export interface FlattenRules extends ErrorRules {
  /** The application is the sender. */
  readonly isReceived: boolean;
  readonly constants: SharedExports["constants"];
  /** Tests for an unknown class without methods whose instances may become records. */
  readonly admits: (prototype: object) => boolean;
  /** The receiver reads the classes of objects, so none may become a record. */
  readonly needsClasses: boolean;
  /** Is told of a property that only an inspection finds. */
  readonly onHidden: () => void;
  /** If present, what has no copy gets a stand-in, and so does a record with a function or a getter. */
  readonly outcomesOf?: ((object: object) => MemberOutcomes) | undefined;
}

/** An object that has occurred. */
interface Node {
  readonly object: object;
  readonly code: number;
  readonly mode: Unknown;
  /** The object and the step that led here first, for messages. */
  readonly holder: Node | undefined;
  readonly step: Step;
  /** The elements of an array up to its first hole, or the properties of an error. */
  readonly content: number | readonly ErrorProperty[];
}

/** A name, an index, or the key of an entry. */
type Step = string | number | { readonly key: unknown };

/** @throws PayloadError with the path of the first value that it must refuse. */
export function flatten(root: unknown, name: string, mode: Unknown, rules: FlattenRules): readonly unknown[] {
  return new Flattening(rules).run(root, name, mode);
}

class Flattening {
  readonly #rules: FlattenRules;
  readonly #items: unknown[] = [];
  readonly #nodes: Node[] = [];
  readonly #numbers = new Map<object, number>();

  constructor(rules: FlattenRules) {
    this.#rules = rules;
  }

  run(root: unknown, name: string, mode: Unknown): readonly unknown[] {
    this.#add(root, undefined, name, mode);
    for (const node of this.#nodes) this.#addContent(node);
    return this.#items;
  }

  #add(value: unknown, holder: Node | undefined, step: Step, mode: Unknown): void {
    if (isObject(value) || (typeof value === "function" && this.#rules.outcomesOf !== undefined)) {
      const number = this.#numbers.get(value);
      if (number === undefined) this.#addObject(value, holder, step, mode);
      else this.#items.push(~number);
    } else if (typeof value === "function" || typeof value === "symbol") this.#leaveOut(value, holder, step, mode);
    else this.#items.push(PRIMITIVE, value);
  }

  #addObject(object: object, holder: Node | undefined, step: Step, mode: Unknown): void {
    const { constants, exports, admits, isHosted, outcomesOf } = this.#rules;
    const begin = (code: number, content: Node["content"], ...operands: readonly unknown[]): void => {
      this.#numbers.set(object, this.#nodes.push({ object, code, mode, holder, step, content }) - 1);
      this.#items.push(code, ...operands);
    };
    const place = constants?.get(object);
    if (place !== undefined) return begin(CONSTANT, 0, place);
    const prototype = Reflect.getPrototypeOf(object);
    if (outcomesOf !== undefined && holdsCode(object)) return begin(STAND_IN, 0, typeof object === "function");
    if (mode === "refuse" && !isHosted && hasTraps(object))
      throw new PayloadError(`${pathOf(holder, step)} is a Proxy or a module. Pass its data, as { ...object } does.`);
    if (prototype === Object.prototype) return begin(RECORD, 0);
    if (lacksPrototype(object) && !isRawJson(object)) return begin(WITHOUT_PROTOTYPE, 0);
    if (isError(object)) {
      const { classIndex, operands, properties } = partsOfError(object, this.#rules);
      if (operands !== undefined) return begin(CONSTRUCTED, properties, classIndex, this.#itemsOf(operands));
      const [name, message] = ["name", "message"].map((key) => properties.find(([other]) => other === key)?.[1]);
      const isLent = this.#rules.isReceived && prototype !== null && exports.indexOf(prototype) === undefined;
      const origin = isLent ? exports.lend(prototype) : (exports.origins.get(object) ?? 0);
      const texts = [object.constructor.name, name, message].map((text) => (typeof text === "string" ? text : ""));
      return begin(ERROR, properties, classIndex, origin, ...texts);
    }
    const classIndex = exports.indexOf(prototype);
    if (classIndex !== undefined) return begin(INSTANCE, 0, classIndex);
    const kind = kindOf(object);
    const ignoresClass = mode === "flatten";
    if (Array.isArray(object) && (kind === "array" || ignoresClass)) {
      if (isListOfPrimitives(object)) return begin(LEAF, 0, object);
      const elements = countLeadingElements(object);
      return begin(ARRAY, elements, elements);
    }
    if (kind === "map" || (ignoresClass && types.isMap(object))) return begin(MAP, 0, (object as Map<0, 0>).size);
    if (kind === "set" || (ignoresClass && types.isSet(object))) return begin(SET, 0, (object as Set<0>).size);
    if (isLeaf(object)) return begin(LEAF, 0, object);
    const builtIn = findBuiltIn(object);
    if (builtIn !== undefined) return begin(BUILT_IN, 0, builtIn, BUILT_IN_VALUES[builtIn]?.partsOf(object as never));
    const lost = this.#rules.needsClasses && mode === "refuse" && kind === "record" ? classOf(object) : undefined;
    if (lost !== undefined)
      throw new PayloadError(
        `${pathOf(holder, step)} would lose its class ${lost.constructor.name}, but the service reads the classes of ` +
          "objects. Export the class, and name it in the parameter's type. Or test a property instead.",
      );
    if (kind === "record" && admitsRecord(object, admits)) return begin(RECORD, 0);
    if (outcomesOf !== undefined) return begin(STAND_IN, 0, false);
    if (!ignoresClass) return this.#leaveOut(object, holder, step, mode);
    if (hasToJson(object)) this.#add((object as Date).toJSON(), holder, step, "omit");
    else begin(RECORD, 0);
  }

  /** The receiver needs the arguments of a constructor before it has read any content. */
  #itemsOf(operands: readonly unknown[]): readonly unknown[] {
    // An argument may lead back to its error.
    return flatten(operands, "arguments", "omit", { ...this.#rules, constructs: false });
  }

  #addContent(node: Node): void {
    const { object, code, mode, content } = node;
    if (typeof content !== "number") {
      for (const [key, value, isEnumerable] of content) this.#addProperty(node, key, value, isEnumerable, "omit");
      this.#items.push(END);
    } else if (code === MAP)
      for (const [key, entry] of object as ReadonlyMap<unknown, unknown>) {
        this.#add(key, node, "keys()", mode);
        this.#add(entry, node, { key }, mode);
      }
    else if (code === SET) for (const member of object as Set<unknown>) this.#add(member, node, "values()", mode);
    else if (code === STAND_IN) this.#add(this.#rules.outcomesOf?.(object), node, "", mode);
    else if (code === ARRAY) this.#addElements(node, object as readonly unknown[], content);
    else if (code >= RECORD && code <= INSTANCE) this.#addProperties(node, Reflect.ownKeys(object));
  }

  #addElements(node: Node, array: readonly unknown[], count: number): void {
    for (let index = 0; index < count; index++) this.#add(array.at(index), node, index, node.mode);
    this.#items.push(array.length);
    const keys = Reflect.ownKeys(array).slice(count);
    if (keys.length > 1 && !isMatch(array) && node.mode === "refuse") this.#rules.onHidden();
    this.#addProperties(
      node,
      keys.filter((key) => key !== "length"),
    );
  }

  #addProperties(node: Node, keys: readonly (string | symbol)[]): void {
    const { object, mode } = node;
    const { isHosted, onHidden } = this.#rules;
    const isInspected = mode === "refuse" && !isHosted;
    for (const key of keys) {
      const property = Reflect.getOwnPropertyDescriptor(object, key) ?? {};
      const { enumerable = false } = property;
      const isData = "value" in property;
      const isOrdinary = enumerable && isData && typeof key === "string";
      // Libraries mark their objects with hidden symbols, and the runtime marks hosted ones with hidden names.
      const isMark = !enumerable && (typeof key === "symbol" || !isInspected);
      if (isOrdinary) this.#addProperty(node, key, property.value, true, mode);
      else if (isMark) continue;
      else if (!isInspected) this.#addProperty(node, key, Reflect.get(object, key), true, mode);
      else {
        onHidden();
        if (enumerable) this.#requireCopy(node, key, isData);
        // A function stands for a hidden accessor, which has no copy either.
        const value: unknown = isData ? property.value : (property.get ?? property.set);
        this.#addProperty(node, key, value, enumerable, enumerable ? mode : "omit");
      }
    }
    this.#items.push(END);
  }

  #requireCopy(holder: Node, key: string | symbol, isData: boolean): void {
    const path = pathOf(holder.holder, holder.step);
    if (typeof key === "symbol" && Symbol.keyFor(key) === undefined)
      throw new PayloadError(`${path} has the key ${String(key)}, which no other thread has. Use a string instead.`);
    if (isData) return;
    throw new PayloadError(
      `${joinPath(path, String(key))} is a getter, whose copy would not follow its data. Pass its value, as { ...object } does.`,
    );
  }

  #addProperty(holder: Node, key: string | symbol, value: unknown, isEnumerable: boolean, mode: Unknown): void {
    const name = typeof key === "string" ? key : Symbol.keyFor(key);
    if (name === undefined) return;
    if (!isEnumerable) this.#items.push(NOT_ENUMERABLE);
    this.#items.push(typeof key === "string" ? key : [name]);
    this.#add(value, holder, name, mode);
  }

  #leaveOut(value: unknown, holder: Node | undefined, step: Step, mode: Unknown): void {
    if (mode === "flatten") return void this.#items.push(PRIMITIVE, undefined);
    const path = pathOf(holder, step);
    if (mode === "refuse") throw new PayloadError(describeFault(value, path));
    const kind = isObject(value) ? `an instance of ${String(classOf(value)?.constructor.name)}` : `a ${typeof value}`;
    this.#items.push(OMITTED, `${path} is ${kind}, which cannot be copied from another thread.`);
  }
}

function holdsCode(object: object): boolean {
  if (typeof object === "function" || types.isProxy(object)) return true;
  const isCode = (property: PropertyDescriptor): boolean =>
    !("value" in property) || typeof property.value === "function";
  return kindOf(object) === "record" && Object.values(Object.getOwnPropertyDescriptors(object)).some(isCode);
}

function isListOfPrimitives(array: readonly unknown[]): boolean {
  for (let index = 0; index < array.length; index++) {
    const element = array.at(index);
    const isValue = typeof element === "number" || typeof element === "string";
    if (!isValue) return false;
  }
  return kindOf(array) === "array" && !hasNamedProperties(array);
}

function countLeadingElements(array: readonly unknown[]): number {
  let count = 0;
  while (count < array.length && (array.at(count) !== undefined || count in array)) count++;
  return count;
}

/** The properties of a root without a name are the parameters of a call. */
function pathOf(holder: Node | undefined, last: Step): string {
  const steps = [last];
  for (let node = holder; node !== undefined; node = node.holder) steps.push(node.step);
  return steps.reduceRight((path: string, step) => {
    if (typeof step === "number") return `${path}[${String(step)}]`;
    if (typeof step !== "string") return `${path}.get(${isObject(step.key) ? "…" : printKey(step.key)})`;
    if (path === "") return step;
    return step.endsWith("()") ? `${path}.${step}` : joinPath(path, step);
  }, "");
}
