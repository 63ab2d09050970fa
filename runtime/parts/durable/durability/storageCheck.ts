/** Decides what the log of a component can store, without a log. */
import { FieldSlot } from "../../../state/changes.ts";
import { walkReferences } from "../../../state/walkReferences.ts";
import { classOf } from "../../../wire/codec/plainData.ts";
import { ContainerNumbers } from "./containerNumbers.ts";
import { LargeRecords } from "./largeRecords.ts";
import { isStorableRecord, RecordWriter } from "./recordWriter.ts";
import { KnownClasses } from "./storedClasses.ts";

type ListedClasses = readonly { readonly prototype: unknown }[];

/** Collects the classes that recovery can find: those that `@Durable` lists, and those of the initial values. */
export function findRestorableClasses(listed: ListedClasses, initial: readonly unknown[]): KnownClasses {
  const classes = new KnownClasses();
  for (const { prototype } of listed) classes.add(prototype as object);
  walkReferences(initial, (value) => {
    const prototype = typeof value === "object" && isStorableRecord(value) ? classOf(value) : undefined;
    if (prototype !== undefined) classes.add(prototype);
  });
  return classes;
}

/** The check writes a record and discards it, so it cannot disagree with the log. */
export function createStorageCheck(listed: ListedClasses, initial: readonly unknown[]): (value: unknown) => void {
  const classes = findRestorableClasses(listed, initial);
  return (value) => {
    const slot = new FieldSlot("value", value);
    const state = { slots: new Map([[slot.name, slot]]), classes, largeRecords: new LargeRecords() };
    new RecordWriter(state, new ContainerNumbers()).snapshot();
  };
}
