/**
 * The processes of one node stand for one object, so they must start from equal values. Each evaluates the system's module by itself,
 * and with `instances(Server, 1, process.env.SECRET ?? randomUUID())` each would sign with a secret of its own.
 */
import { createHash } from "node:crypto";
import { ownProperty } from "../../decorators/constants.ts";
import { findConstant, isObject, mayChange } from "../constants/moduleConstant.ts";
import { roleSchemaOf } from "../schema/inputRules.ts";
import { isCopyable } from "../schema/isCopyable.ts";
import type { DeployedRole, Deployment } from "../system/deployment.ts";
import { printLogical, type DeployedNode } from "../wire/address.ts";
import { isDate } from "../wire/codec/dates.ts";
import { classOf, isInstance, kindOf } from "../wire/codec/plainData.ts";

/** A digest of a constructor argument, of a constant or of a property of either. It may reveal a weak secret, so only siblings get it. */
export interface StartingValue {
  /** For example `the argument options.secret of Server/server-1`. */
  readonly name: string;
  readonly digest: string;
}

/** Tests for a part that may differ between processes, because no rewrite relies on it. */
type IsExempt = (value: unknown, path: readonly string[]) => boolean;

/** A table has many properties, and a handshake must stay small. */
const MOST_NAMED_PROPERTIES = 16;

export function startingValuesOf(deployment: Deployment, node: DeployedNode): readonly StartingValue[] {
  const constants = deployment.constants.flatMap((constant) => {
    const nameOf = (path: readonly string[]): string => `${[constant.name, ...path].join(".")} of ${constant.file}`;
    return digestsOf(findConstant(constant).value, nameOf, (_, path) => mayChange(constant, path));
  });
  return [...argumentsOf(deployment, node), ...constants];
}

/** Names the first value for which two processes have different digests. */
export function findDifference(own: readonly StartingValue[], others: readonly StartingValue[]): string | undefined {
  const digests = new Map(others.map(({ name, digest }) => [name, digest]));
  return own.find(({ name, digest }) => (digests.get(name) ?? digest) !== digest)?.name;
}

function argumentsOf({ roles, schema }: Deployment, node: DeployedNode): readonly StartingValue[] {
  const { configurations, isSharedAt } = roles.get(node.role) as DeployedRole;
  const values = configurations.get(node.id) ?? [];
  const digests = values.flatMap((argument, index) => {
    const parameter = roleSchemaOf(schema, node.role)?.parameters[index]?.name ?? String(index + 1);
    const nameOf = (path: readonly string[]): string =>
      `the argument ${[parameter, ...path].join(".")} of ${printLogical(node)}`;
    // A collaborator, such as a logger, is passed by reference and is not analysed.
    const isCollaborator: IsExempt = (value, path) =>
      typeof value === "function" || (isOfClass(value) && (isSharedAt(index, path) || !isCopyable(value)));
    return digestsOf(argument, nameOf, isCollaborator);
  });
  return [...digests, { name: `the number of arguments of ${printLogical(node)}`, digest: String(values.length) }];
}

function isOfClass(value: unknown): boolean {
  return isObject(value) && (isInstance(value) || (kindOf(value) === "record" && classOf(value) !== undefined));
}

/** Lists the properties of a value before the whole, so that a difference gets the longer name. */
function digestsOf(
  value: unknown,
  nameOf: (path: readonly string[]) => string,
  isExempt: IsExempt,
): readonly StartingValue[] {
  const hasProperties = isObject(value) && kindOf(value) === "record" && !isExempt(value, []);
  const properties = hasProperties ? partsOf(value).slice(0, MOST_NAMED_PROPERTIES) : [];
  return [
    ...properties.map(([key, part]) => ({ name: nameOf([key]), digest: digestOf(part, [key], isExempt) })),
    { name: nameOf([]), digest: digestOf(value, [], isExempt) },
  ];
}

function digestOf(root: unknown, start: readonly string[], isExempt: IsExempt): string {
  const hash = createHash("sha256");
  const numbers = new Map<object, number>();
  const pending = [{ value: root, path: start }];
  for (const { value, path } of pending) {
    const isNestedCode = typeof value === "function" && path.length > 0;
    if (isNestedCode || isExempt(value, path)) continue;
    const isNew = isObject(value) && !numbers.has(value);
    if (isNew) numbers.set(value, numbers.size);
    const parts = isNew ? partsOf(value) : [];
    const content = isObject(value) ? [numbers.get(value), kindOf(value), parts.map(([key]) => key)] : String(value);
    hash.update(JSON.stringify([path.at(-1), typeof value, content]));
    for (const [key, part] of parts) pending.push({ value: part, path: [...path, key] });
  }
  return hash.digest("base64url");
}

/** Lists the content of an object without running a getter. The names in collections are those of `isSharedAt`. */
function partsOf(object: object): readonly (readonly [string, unknown])[] {
  if (ArrayBuffer.isView(object))
    return [["bytes", Buffer.from(object.buffer, object.byteOffset, object.byteLength).toString("base64")]];
  if (isDate(object)) return [["time", object.getTime()]];
  if (object instanceof RegExp) return [["pattern", String(object)]];
  if (object instanceof Set) return [...(object as Set<unknown>)].map((member) => ["value", member]);
  if (object instanceof Map)
    return [...(object as Map<unknown, unknown>)].flatMap(([key, value]) => Object.entries({ key, value }));
  return Object.keys(object).map((key) => [key, ownProperty(object, key)?.value]);
}
