/**
 * A frozen method is an accessor, so that an assignment throws on the class and works on an instance. A helper that
 * reads descriptors would then skip it without an error, and leave a subclass in the application with unbound methods:
 *
 *     if (typeof Reflect.getOwnPropertyDescriptor(prototype, name)?.value === "function")
 *       self[name] = self[name].bind(self);
 *
 * So the three built-ins that return descriptors describe such a method as it was. Their other results stay the same.
 */

/** Marks the getter that stands for a member of a frozen class. */
export const FROZEN_MEMBER = Symbol.for("riven.frozenMember");

let isInstalled = false;

export function describeFrozenMembersAsData(): void {
  if (isInstalled) return;
  isInstalled = true;
  for (const owner of [Object, Reflect]) {
    const describe = owner.getOwnPropertyDescriptor;
    const getOwnPropertyDescriptor = (object: object, name: PropertyKey): PropertyDescriptor | undefined =>
      beforeFreeze(describe(object, name));
    Object.assign(owner, { getOwnPropertyDescriptor });
  }
  const describeAll = Object.getOwnPropertyDescriptors;
  const getOwnPropertyDescriptors = (object: object): object => {
    const properties: Record<PropertyKey, PropertyDescriptor | undefined> = describeAll(object);
    for (const name of Reflect.ownKeys(properties)) properties[name] = beforeFreeze(properties[name]);
    return properties;
  };
  Object.assign(Object, { getOwnPropertyDescriptors });
}

function beforeFreeze(property: TypedPropertyDescriptor<unknown> | undefined): PropertyDescriptor | undefined {
  if (property?.get === undefined || !(FROZEN_MEMBER in property.get)) return property;
  return { value: property.get(), writable: true, enumerable: property.enumerable === true, configurable: true };
}
