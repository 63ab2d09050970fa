/**
 * Looks up a name from the author's code in a record. Plain indexing would find the members of `Object.prototype` for a
 * handler or field called `valueOf` or `constructor`.
 */
export function lookUp<T>(record: { readonly [name: string]: T } | undefined, name: string): T | undefined {
  return record !== undefined && Object.hasOwn(record, name) ? record[name] : undefined;
}
