/** Removes or renames the parameters that become unused, so that the output compiles under `noUnusedParameters`. */
import { ts } from "ts-morph";
import { boundNames } from "../../frontend/syntax/references.ts";
import { insertAt, removeFromList, removeWithSpace, type Replacement } from "../text/pieceWriter.ts";
import { findNodes, rangeOf } from "../text/ranges.ts";

export interface ParameterUse {
  /** Tests whether the rest of the method uses the name that an identifier declares. */
  readonly isUsed: (name: ts.Identifier) => boolean;
  /** Tests whether the component needs the field of a parameter property. */
  readonly isField: (parameter: ts.ParameterDeclaration) => boolean;
  /** True when code other than the runtime calls the method, so that the number of parameters must not change. */
  readonly isCalled: boolean;
}

export function parameterEdits(method: ts.SignatureDeclaration, use: ParameterUse): readonly Replacement[] {
  const { parameters } = method;
  const retained = use.isCalled
    ? parameters.length
    : parameters.findLastIndex((parameter) => boundNames(parameter.name).some(use.isUsed) || !isRemovable(parameter)) +
      1;
  const taken = new Set(findNodes([rangeOf(method)], ts.isIdentifier).map(({ text }) => text));
  const edits = parameters.slice(0, retained).flatMap((parameter) => {
    if (use.isField(parameter) || isReceiver(parameter)) return [];
    const modifiers = (ts.getModifiers(parameter) ?? []).map((modifier) => removeWithSpace(rangeOf(modifier)));
    return [...modifiers, ...dropUnused(parameter.name, use, taken)];
  });
  if (retained === parameters.length) return edits;
  const start = parameters[retained - 1]?.end ?? parameters.pos;
  const close = method.getChildren().find(({ kind }) => kind === ts.SyntaxKind.CloseParenToken);
  return [...edits, { file: method.getSourceFile(), start, end: close?.getStart() ?? parameters.end, text: "" }];
}

/** Tests for TypeScript's `this` parameter, which takes no argument. */
export function isReceiver({ name }: ts.ParameterDeclaration): boolean {
  return ts.isIdentifier(name) && ts.identifierToKeywordKind(name) === ts.SyntaxKind.ThisKeyword;
}

/** A default value, a decorator or a nested pattern is evaluated, and may throw or have effects. */
function isRemovable({ name, initializer, modifiers }: ts.ParameterDeclaration): boolean {
  if (initializer !== undefined || modifiers?.some(ts.isDecorator) === true) return false;
  return ts.isIdentifier(name) || (ts.isObjectBindingPattern(name) && name.elements.every(isSimple));
}

function isSimple({ name, initializer, propertyName }: ts.BindingElement): boolean {
  const hasComputedKey = propertyName !== undefined && ts.isComputedPropertyName(propertyName);
  return ts.isIdentifier(name) && initializer === undefined && !hasComputedKey;
}

/** Removes the unused properties of a pattern, and prefixes any other unused name with an underscore. */
function dropUnused(name: ts.BindingName, use: ParameterUse, taken: ReadonlySet<string>): readonly Replacement[] {
  if (ts.isIdentifier(name)) {
    if (use.isUsed(name) || name.text.startsWith("_")) return [];
    let prefix = "_";
    while (taken.has(prefix + name.text)) prefix += "_";
    const { parent } = name;
    const isProperty = ts.isBindingElement(parent) && ts.isObjectBindingPattern(parent.parent);
    const isShorthand = isProperty && !parent.propertyName && !parent.dotDotDotToken;
    return [insertAt(rangeOf(name), name.getStart(), isShorthand ? `${name.text}: ${prefix}` : prefix)];
  }
  const all: readonly ts.ArrayBindingElement[] = name.elements;
  const elements = all.filter(ts.isBindingElement);
  // Removing a property would add it to the rest.
  const isUnused = (element: ts.BindingElement): boolean => !boundNames(element.name).some(use.isUsed);
  const hasRest = elements.some((element) => element.dotDotDotToken !== undefined && !isUnused(element));
  // Only a payload is known to have no getters.
  const removed =
    ts.isObjectBindingPattern(name) && !hasRest && !use.isCalled
      ? elements.filter((element) => isSimple(element) && isUnused(element))
      : [];
  const isExempt = (element: ts.BindingElement): boolean =>
    hasRest && ts.isObjectBindingPattern(name) && isSimple(element);
  return [
    ...removeFromList(elements.map(rangeOf), (i) => removed.some((element) => element === elements[i])),
    ...elements.flatMap((element) =>
      removed.includes(element) || isExempt(element) ? [] : dropUnused(element.name, use, taken),
    ),
  ];
}
