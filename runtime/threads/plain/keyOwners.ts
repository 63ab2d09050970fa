/** Finds the text whose hash selects the thread of a key. It is text because a record does not tell `7` from `"7"`. */
import { nodesOfKind } from "../../../decorators/keyCode.ts";
import { codeOfTerm, type KeySegment, type KeyTerm } from "../../../decorators/keyTerm.ts";
import type { OwnedKey } from "../../../decorators/plainService.ts";
import { interpretKey, type KeyContext, type InterpretedCode } from "./interpretKey.ts";

interface Interpreted {
  readonly key: InterpretedCode;
  /** Present if the key is computed from an element of this list. */
  readonly list: InterpretedCode | undefined;
}

const interpreted = new WeakMap<KeyTerm, Interpreted>();

function interpret(term: KeyTerm): Interpreted {
  const code = codeOfTerm(term);
  const [element] = nodesOfKind(code, "element");
  return { key: interpretKey(code), list: element && interpretKey(element[1]) };
}

export function segmentOf(key: unknown, segment: KeySegment | undefined): string {
  const text = String(key);
  return segment === undefined ? text : (text.split(segment.separator, segment.index + 1)[segment.index] ?? "");
}

/** If the key's expression throws, it throws in the method too, which then uses no entry. So any thread will do. */
export function ownerText({ key, segment }: OwnedKey, context: KeyContext): string {
  try {
    return segmentOf(interpreted.getOrInsertComputed(key, interpret).key(context), segment);
  } catch {
    return "";
  }
}

/** Lists the keys that a term stands for, without those whose expressions throw. */
export function listKeys(term: KeyTerm, context: KeyContext): readonly unknown[] {
  const { key, list } = interpreted.getOrInsertComputed(term, interpret);
  const elements = list === undefined ? [undefined] : unlessThrown(() => [...(list(context) as Iterable<unknown>)]);
  return elements.flatMap((chosen) => unlessThrown(() => [key({ ...context, chosen })]));
}

function unlessThrown(list: () => readonly unknown[]): readonly unknown[] {
  try {
    return list();
  } catch {
    return [];
  }
}
