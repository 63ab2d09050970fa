/**
 * Restores the order of a record's properties after a deletion. Saving the order at each deletion would take linear time. From its
 * first deletion on, a large record therefore lists every name that is inserted, and its order is that of the last occurrences in the
 * list.
 */

export interface NameList {
  readonly names: string[];
  /** The length above which the list is discarded, because most of it may be obsolete. */
  readonly limit: number;
}

const SLACK = 32;
/** A record with no more names is listed anew at each deletion. */
const FEW_NAMES = 16;

let lists: WeakMap<object, NameList> | undefined;

/** Tests whether a record has a list. Code must then not receive it without a view, which sees each insertion. */
export function hasNameList(record: object): boolean {
  return lists?.has(record) === true;
}

/** Returns the list of a record. Call it before the deletion. */
export function nameListOf(record: object): NameList {
  const known = lists?.get(record);
  if (known !== undefined) return known;
  const names = Object.keys(record);
  return keep(record, { names, limit: 2 * names.length + SLACK });
}

export function noteName(record: object, name: string): void {
  const list = lists?.get(record);
  if (list !== undefined && list.names.push(name) > list.limit) lists?.delete(record);
}

/** Discards all lists. Call it before code runs that may hold a listed record without its view. */
export function forgetNameLists(): void {
  lists = undefined;
}

/** Moves each property to the end once for each of its occurrences among the first `count` names, and forgets the others. */
export function restoreOrder(record: object, list: NameList, count: number): void {
  list.names.length = count;
  // A closure that has captured the record inserts without the view. Such names are newer than the list.
  const listed = new Set(list.names);
  for (const name of Object.keys(record)) if (!listed.has(name)) list.names.push(name);
  keep(record, list);
  if (!Object.isExtensible(record)) return; // a `pure` function has frozen its result
  for (const name of list.names) {
    const property = Object.getOwnPropertyDescriptor(record, name);
    if (property !== undefined && Reflect.deleteProperty(record, name)) Reflect.defineProperty(record, name, property);
  }
}

function keep(record: object, list: NameList): NameList {
  if (list.names.length > FEW_NAMES) (lists ??= new WeakMap()).set(record, list);
  else lists?.delete(record);
  return list;
}
