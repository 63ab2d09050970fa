export interface DiskChange {
  /** The absolute path. */
  readonly file: string;
  readonly kind: "written" | "created" | "deleted";
}

type Texts = ReadonlyMap<string, string | undefined>;

export function changesBetween(before: Texts, now: Texts): readonly DiskChange[] {
  return [...new Set([...before.keys(), ...now.keys()])].flatMap((file): readonly DiskChange[] => {
    const old = before.get(file);
    const text = now.get(file);
    if (old === text) return [];
    if (old === undefined) return [{ file, kind: "created" }];
    return [{ file, kind: text === undefined ? "deleted" : "written" }];
  });
}
