import * as fc from "fast-check";
import { createMembrane } from "../../support/observedHost.ts";

class Store {
  entries: Record<string, number> = {};
}

const NAMES = ["7", "2", ..."abcdefghijklmnopqrst".split("")];
/** Few names make deletions hit, and long activations make the list of names exceed its limit. */
const step = fc.record({ name: fc.constantFrom(...NAMES), deletes: fc.boolean() });
const activation = fc.record({ steps: fc.array(step, { maxLength: 150, size: "max" }), fails: fc.boolean() });

const LARGE = Object.fromEntries(NAMES.map((name) => [name, 0]));

it("restores the order of a record after any deletions and insertions, whether or not it has been opened before", async () => {
  await fc.assert(
    fc.property(fc.array(activation, { maxLength: 12 }), fc.constantFrom({}, LARGE), (all, initial) => {
      const membrane = createMembrane(Object.assign(new Store(), { entries: { ...initial } }), {});
      const view = membrane.view as Store;
      let plain: Store["entries"] = { ...initial };
      for (const { steps, fails } of all) {
        const before = { ...plain };
        membrane.begin();
        for (const record of [plain, view.entries])
          for (const [i, { name, deletes }] of steps.entries()) {
            if (deletes) Reflect.deleteProperty(record, name);
            else record[name] = i;
          }
        if (fails) membrane.rollback();
        else membrane.commit();
        plain = fails ? before : plain;
        membrane.begin();
        expect(Object.entries(view.entries)).toEqual(Object.entries(plain));
        membrane.commit();
      }
    }),
    { numRuns: 300 },
  );
});

it("lists the names of a large record only for its first use and its first deletion", () => {
  let listings = 0;
  const entries = Object.fromEntries(Array.from({ length: 500 }, (_, i) => [`k${String(i)}`, i]));
  const counted = new Proxy(entries, { ownKeys: (target) => (listings++, Reflect.ownKeys(target)) });
  const membrane = createMembrane(Object.assign(new Store(), { entries: counted }), {});
  const remove = (i: number): void => {
    membrane.begin();
    Reflect.deleteProperty((membrane.view as Store).entries, `k${String(i)}`);
    membrane.commit();
  };
  remove(0);
  const initially = listings;
  for (let i = 1; i < 100; i++) remove(i);
  expect([listings, Object.keys(entries).length]).toEqual([initially, 400]);
});

it.each([{ a: 0, b: 0, c: 0 }, LARGE])(
  "keeps the place of a name that a closure has inserted without a view",
  (initial) => {
    const entries: Store["entries"] = { ...initial };
    const membrane = createMembrane(Object.assign(new Store(), { entries }), {
      observer: { onRead() {}, onWrite() {} },
    });
    const remove = (name: string, end: "commit" | "rollback"): void => {
      membrane.begin();
      Reflect.deleteProperty((membrane.view as Store).entries, name);
      membrane[end]();
    };
    remove("a", "commit");
    entries["late"] = 0;
    const before = Object.keys(entries);
    remove("b", "rollback");
    expect(Object.keys(entries)).toEqual(before);
  },
);

it.each(["b", "t", "late", "last", "b late c later"])(
  "keeps such a name before later ones if the deletion of %s is rolled back",
  (names) => {
    const entries: Store["entries"] = { ...LARGE };
    const membrane = createMembrane(Object.assign(new Store(), { entries }), {});
    const view = membrane.view as Store;
    membrane.begin();
    Reflect.deleteProperty(view.entries, "a");
    entries["late"] = 0;
    Object.assign(view.entries, { 9: 0, later: 0, last: 0 });
    membrane.commit();
    const before = Object.keys(entries);
    membrane.begin();
    for (const name of names.split(" ")) Reflect.deleteProperty(view.entries, name);
    membrane.rollback();
    expect(Object.keys(entries)).toEqual(before);
  },
);
