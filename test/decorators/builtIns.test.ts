import { SHARED_INPUTS } from "../../decorators/ambient.ts";
import { hasTrait, listedTraits, listOwners, onlyComputes, tableName, traitsOf } from "../../decorators/builtIns.ts";
import { knownMethods, mutatorsOf } from "../../decorators/collections.ts";
import { INTL_CLASSES, MUTATORS } from "../../decorators/constants.ts";
import { execFileSync } from "node:child_process";

/** Prints each name with its members, or with the methods of a prototype. Jest's own globals are not Node's. */
const WALK = `
  const hidden = ["length", "name", "prototype", "constructor"];
  const own = (value) => Object.getOwnPropertyNames(value).filter((key) => !hidden.includes(key) && key[0] !== "_");
  const members = {};
  const visit = (name, value, depth) => {
    if (Object(value) !== value) return;
    const inherited = Object.getPrototypeOf(value);
    const isOfLibrary = /^(?:TypedArray|Performance|Crypto|SubtleCrypto)$/.test(inherited?.name || inherited?.constructor?.name);
    members[name] = [...own(value), ...(isOfLibrary ? own(inherited) : [])];
    const holders = [value.prototype, ...(inherited?.name === "TypedArray" ? [inherited.prototype] : [])];
    if (typeof value === "function" && value.prototype)
      members[name + ".prototype"] = holders.flatMap((holder) =>
        own(holder).filter((key) => typeof Object.getOwnPropertyDescriptor(holder, key).value === "function"));
    if (depth > 0) for (const key of members[name]) if (!/Storage$|^global/.test(key)) visit(name + "." + key, value[key], depth - 1);
  };
  members.globalThis = own(globalThis);
  for (const key of members.globalThis)
    if (!/Storage$|^global|^process$/.test(key)) visit(key, globalThis[key], ["Intl", "Temporal", "crypto"].includes(key) ? 1 : 0);
  visit("crypto:", process.getBuiltinModule("crypto"), 1);
  console.log(JSON.stringify(members));`;

// Without a script, `node -e` would add each module as a global.
const MEMBERS = JSON.parse(
  execFileSync(process.execPath, ["--no-warnings", "--input-type=module"], { input: WALK, encoding: "utf8" }),
) as Record<string, string[]>;

const isAdmitted = (name: string): boolean =>
  listOwners().includes(tableName(name)) || !hasTrait(name, "opaque", "io", "evaluates", "measures");

describe("the table of built-ins", () => {
  it("has a verdict on each global and each member of what it admits, in the running Node", () => {
    const names = Object.entries(MEMBERS)
      .filter(([owner]) => isAdmitted(owner.replace(/\.prototype$/, "")) && !/\.constants$/.test(owner))
      .flatMap(([owner, members]) => members.map((member) => [tableName(owner), member] as const));
    // A member must not be admitted only because its owner is.
    const hasVerdict = ([owner, member]: (typeof names)[number]): boolean =>
      traitsOf(`${owner}.${member}`).length > 0 &&
      (listOwners().includes(owner) || tableName(`${owner}.${member}`) !== `${owner}.${member}`);
    expect(names.length).toBeGreaterThan(1000);
    expect(names.filter((name) => !hasVerdict(name)).map((name) => name.join("."))).toEqual([]);
  });

  it.each(["Math.later", "crypto:.later", "Temporal.Now.later", "Map.prototype.later", "Later", "Temporal.Later"])(
    "admits no name that a later Node may add, such as %s",
    (name) => {
      expect(traitsOf(name)).toEqual([]);
    },
  );

  it("has no method that changes an instance of a stateless class", () => {
    const stateless = Object.keys(MEMBERS).filter((name) => hasTrait(name, "stateless") && name.match(/[A-Z]\w+$/));
    const methods = stateless.flatMap((name) => MEMBERS[`${name}.prototype`]?.map((key) => `${name}.prototype.${key}`));
    expect(stateless).toEqual(expect.arrayContaining(["Temporal.PlainDate", "crypto:.KeyObject", "TextEncoder"]));
    expect(methods.filter((name) => name !== undefined && hasTrait(name, "changes"))).toEqual([]);
  });

  it("knows the inputs that the constructors of a service share", () => {
    expect(SHARED_INPUTS.filter((name) => !hasTrait(name, "clock", "draws"))).toEqual([]);
  });

  it("agrees with the lists that the runtime links", () => {
    for (const [owner, mutators] of MUTATORS)
      expect(mutators.filter((name) => !hasTrait(`${owner}.prototype.${name}`, "changes"))).toEqual([]);
    for (const owner of ["Map", "Set"] as const)
      expect(
        knownMethods(owner).filter((name) => listedTraits(`${owner}.prototype`, name).includes("changes")),
      ).toEqual(mutatorsOf(owner));
    expect(INTL_CLASSES.filter((name) => !onlyComputes(`Intl.${name}`, "local"))).toEqual([]);
  });
});
