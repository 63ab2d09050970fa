/**
 * A moved statement works on serialized copies of its values, so two references to one object may become two objects.
 */
import { findColumn, type Handler } from "../../model/protocol.ts";
import type { LocalUse, Operand } from "../../model/effect.ts";

/** Tests whether serialization may duplicate an object that these values share. */
export function mayLoseAliasing(handler: Handler, uses: readonly LocalUse[], operands: readonly Operand[]): boolean {
  const objects = [
    ...uses.flatMap((use) => objectsOf(handler, use)),
    ...operands.filter(({ type }) => !isScalarType(type)).map(() => ({ isReceived: false })),
  ];
  // A single received object contains no aliases, because it was decoded from bytes. An object that the handler created
  // or read from state may refer to the same nested object twice.
  return objects.length > 1 || objects.some(({ isReceived }) => !isReceived);
}

function objectsOf(handler: Handler, use: LocalUse): readonly { readonly isReceived: boolean }[] {
  const path = use.term?.kind === "payload" ? use.term.path : undefined;
  if (use.columns === undefined) return isScalarType(use.type) ? [] : [{ isReceived: path !== undefined }];
  const isObject = (column: string): boolean =>
    path === undefined || findColumn(handler, [...path, column])?.keyable !== true;
  return use.columns.filter(isObject).map(() => ({ isReceived: path !== undefined }));
}

/** Tests whether every object in a value came from the handler's payload, and is therefore already frozen. */
export function isFromPayload(handler: Handler, use: LocalUse): boolean {
  return objectsOf(handler, use).every(({ isReceived }) => isReceived);
}

export function isScalarType(type: string): boolean {
  return /^(?:\s|\||string\b|number\b|bigint\b|boolean\b|true\b|false\b|null\b|undefined\b|"[^"]*"|-?\d+n?)*$/.test(
    type,
  );
}
