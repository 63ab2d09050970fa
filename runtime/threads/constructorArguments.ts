/** Prepares the arguments of constructors for their copy to a thread. */
import type { NamedSchema } from "../../decorators/schema.ts";
import { isFullyDigested, partsOf } from "../state/constants/digests.ts";
import { hasIdentity } from "../state/constants/moduleConstant.ts";

/** @throws Error when an argument holds an instance, whose copy would silently lose its class. */
export function requirePlainArguments(
  role: string,
  values: readonly unknown[],
  parameters: readonly NamedSchema[] = [],
): void {
  const index = values.findIndex((value) => !isFullyDigested(value));
  if (index < 0) return;
  throw new Error(
    `The argument ${parameters[index]?.name ?? String(index + 1)} of ${role} cannot be copied to a thread, because it ` +
      `holds a function or an instance of a class. Pass plain data, and create that object in ${role}, for example as ` +
      "the parameter's default.",
  );
}

/** Takes the clones of what {@link reshapedIn} has listed. */
export function restoreShapes(objects: readonly object[]): void {
  for (const object of objects)
    Object.setPrototypeOf(object, ArrayBuffer.isView(object) ? (Buffer.prototype as object) : null);
}

/** See `CommonData.reshaped`. */
export function reshapedIn(root: object): readonly object[] {
  const objects = new Set([root]);
  for (const object of objects) for (const [, part] of partsOf(object)) if (hasIdentity(part)) objects.add(part);
  return [...objects].filter((object) => Buffer.isBuffer(object) || Reflect.getPrototypeOf(object) === null);
}
