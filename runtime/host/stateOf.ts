import { isBound } from "../../decorators/binding.ts";
import { FieldSlot } from "../state/changes.ts";
import { declaredProperty, isObject } from "../wire/codec/plainData.ts";

/** Lists the state fields of an instance, which are its own properties other than functions and topology bindings. */
export function stateOf(instance: object): readonly FieldSlot[] {
  return Object.getOwnPropertyNames(instance).flatMap((name) => {
    const property = declaredProperty(instance, name) ?? {};
    const value: unknown = property.value;
    const isConfiguration = typeof value === "function" || (isObject(value) && isBound(value));
    return "value" in property && !isConfiguration ? [new FieldSlot(name, value)] : [];
  });
}
