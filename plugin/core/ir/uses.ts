/** Questions about a function that need no execution. */
import { memoise } from "../../model/term.ts";
import type { Code, Instruction, Region, Slot, Temp } from "./ir.ts";
import { operandsOf } from "./verify.ts";

export function regionsOf(instruction: Instruction): readonly Region[] {
  if (instruction.op === "if") return [instruction.then, instruction.otherwise];
  if (instruction.op === "try") return [instruction.handler, instruction.region];
  return instruction.op === "statement" ? [instruction] : "region" in instruction ? [instruction.region] : [];
}

export const instructionsOf = memoise(({ body }: Region): readonly Instruction[] =>
  body.flatMap((one) => [one, ...regionsOf(one).flatMap((region) => instructionsOf(region))]),
);

export const hasTry = memoise(({ region }: Code): boolean => instructionsOf(region).some(({ op }) => op === "try"));

/** Lists the members of the library that a region names, also in its functions. */
export function librariesOf(region: Region): readonly string[] {
  return instructionsOf(region).flatMap((one) => {
    if (one.op === "closure") return librariesOf(one.code().region);
    return one.op === "library" ? [one.name] : one.op === "opaque" ? (one.libraries ?? []) : [];
  });
}

/** Lists the variables that an instruction itself names. */
export function slotsOf(instruction: Instruction): readonly Slot[] {
  if (instruction.op === "closure") return instruction.code().mentions;
  return instruction.op === "opaque" ? instruction.mentions : "slot" in instruction ? [instruction.slot] : [];
}

/** Lists, for each statement that may end a function, the variables that the statements after it in its block use. */
export const usesAfterExits = memoise((code: Code): ReadonlyMap<Instruction, readonly Slot[]> => {
  const found = new Map<Instruction, readonly Slot[]>();
  const exits = ({ body }: Region): boolean => {
    const later = new Set<Slot>();
    return body.reduceRight((any, one) => {
      const isExit = one.op === "throw" || (one.op === "br" && one.label === code.label);
      const mayExit = regionsOf(one).map(exits).includes(true) || isExit;
      if (mayExit && later.size > 0) found.set(one, [...later]);
      if (one.op === "statement") for (const slot of one.uses) later.add(slot);
      return any || mayExit;
    }, false);
  };
  exits(code.region);
  return found;
});

/** Tests whether unanalysed code that mentions a variable may give it another value. */
export function isAssignable({ mutable, isProperty }: Slot): boolean {
  return mutable || isProperty === true;
}

/**
 * Tests whether a function, and each that it creates, does nothing with a variable but load, list or copy the properties of its value.
 *
 * @param queries The methods that it may also call on that value.
 */
export function onlyLoadsFrom(code: Code, slot: Slot, queries: readonly string[]): boolean {
  const all = instructionsOf(code.region);
  const used = new Set([
    ...all.flatMap((one) => {
      if (one.op === "load") return [one.key, one.receiver];
      if (one.op === "spread") return [one.object, ...one.except];
      if (one.op === "call" && callsMethod(one, queries, all)) return operandsOf({ ...one, receiver: one.callee });
      return listsProperties(one, all) ? [] : operandsOf(one);
    }),
    ...[code.region, ...all.flatMap(regionsOf)].map(({ result }) => result),
  ]);
  return all.every((one) => {
    if (one.op === "closure") return !one.code().mentions.includes(slot) || onlyLoadsFrom(one.code(), slot, queries);
    if (one.op === "opaque") return !one.mentions.includes(slot);
    return !("slot" in one) || one.slot !== slot || (one.op === "get" && !used.has(one.to));
  });
}

/** Tests whether a call loads one of some methods from its own receiver. */
function callsMethod(
  { callee, receiver }: Extract<Instruction, { readonly op: "call" }>,
  names: readonly string[],
  all: readonly Instruction[],
): boolean {
  const load = definitionOf(all, callee);
  const name = load?.op === "load" && load.object === receiver ? definitionOf(all, load.key) : undefined;
  return name?.op === "const" && typeof name.value === "string" && names.includes(name.value);
}

/** Tests for a call of `Object.keys`, `Object.values` or `Object.entries` among the instructions of a function. */
function listsProperties(call: Instruction, all: readonly Instruction[]): boolean {
  const callee = call.op === "call" ? definitionOf(all, call.callee) : undefined;
  const [owner, name] = callee?.op === "load" ? [callee.object, callee.key].map((temp) => definitionOf(all, temp)) : [];
  return (
    owner?.op === "library" &&
    owner.name === "Object" &&
    name?.op === "const" &&
    ["keys", "values", "entries"].includes(String(name.value))
  );
}

/**
 * Lists the variables whose classes a function, or one that it creates, instantiates with `new`. Undefined stands for a
 * computed class. The classes of the library are omitted.
 */
export function constructedBy(code: Code): readonly (Slot | undefined)[] {
  const all = instructionsOf(code.region);
  const sourceOf = (temp: Temp): readonly (Slot | undefined)[] => {
    const source = definitionOf(all, temp);
    if (source?.op === "load") return sourceOf(source.object).map(() => undefined);
    return source?.op === "library" ? [] : [source?.op === "get" ? source.slot : undefined];
  };
  return all.flatMap((one) => {
    if (one.op === "closure") return constructedBy(one.code());
    if (one.op === "opaque") return one.mentions.filter(({ global }) => global !== undefined);
    return one.op === "construct" && one.target === undefined ? sourceOf(one.callee) : [];
  });
}

/** Tests whether a function, or one that it creates, loads the `prototype` of something other than a class of the library. */
export const loadsOwnPrototype = memoise((code: Code): boolean => {
  const all = instructionsOf(code.region);
  return all.some((one) => {
    if (one.op !== "load") return one.op === "closure" && loadsOwnPrototype(one.code());
    const key = definitionOf(all, one.key);
    return key?.op === "const" && key.value === "prototype" && definitionOf(all, one.object)?.op !== "library";
  });
});

/** The functions of the library that neither change a prototype that they receive nor return it. */
const INSPECTING =
  /^(?:Object|Reflect)\.(?:create|getPrototypeOf|getOwnProperty\w+|hasOwn|has|is|keys|ownKeys|prototype\.(?:hasOwnProperty|isPrototypeOf)\.call)$/;
/** The functions of the library that change the properties of their first argument. */
const CHANGING = /^(?:Object|Reflect)\.(?:assign|set|defineProperty|defineProperties|deleteProperty)$/;

/** Lists the results of a branch that may be objects. `a && b` yields `a` only if that is falsy. */
function resultsOf({
  test,
  then,
  otherwise,
}: Extract<Instruction, { readonly op: "if" }>): readonly (Temp | undefined)[] {
  return otherwise.result === test ? [then.result] : [then.result, otherwise.result];
}

/** Answers questions about the temporaries of one function. */
const temporariesOf = memoise((code: Code) => {
  const all = instructionsOf(code.region);
  const definitions = new Map(all.flatMap((one) => ("to" in one ? [[one.to, one] as const] : [])));
  const nameAt = (key: Temp): string | undefined => {
    const one = definitions.get(key);
    return one?.op === "const" ? String(one.value) : undefined;
  };
  /** Returns the name of the property from which a value was loaded. */
  const memberAt = (temp: Temp): string | undefined => {
    const one = definitions.get(temp);
    return one?.op === "load" ? nameAt(one.key) : undefined;
  };
  /** Returns the path of a member of the library, such as `Object.keys`, and otherwise an empty string. */
  const pathAt = (temp: Temp): string => {
    const one = definitions.get(temp);
    if (one?.op !== "load") return one?.op === "library" ? one.name : "";
    const owner = pathAt(one.object);
    return owner && `${owner}.${nameAt(one.key) ?? ""}`;
  };
  /** Finds the temporaries and variables to which the function may copy some values. */
  const holdersOf = (isSource: (one: Instruction) => boolean): ReadonlySet<Temp | Slot | undefined> => {
    const held = new Set<Temp | Slot | undefined>();
    const isCopy = (one: Instruction): boolean =>
      one.op === "get" ? held.has(one.slot) : one.op === "if" && resultsOf(one).some((temp) => held.has(temp));
    for (let size = -1; size !== held.size;) {
      size = held.size;
      for (const one of all) {
        if (one.op === "set" && held.has(one.value)) held.add(one.slot);
        if ("to" in one && (isSource(one) || isCopy(one))) held.add(one.to);
      }
    }
    return held;
  };
  const isLibrary = (temp: Temp): boolean => definitions.get(temp)?.op === "library";
  return { all, isLibrary, nameAt, memberAt, pathAt, holdersOf };
});

/** Tests whether a function, or one that it creates, obtains a prototype and does more than read it, compare it or inherit from it. */
export const mayChangePrototype = memoise((code: Code): boolean => {
  const { all, isLibrary, nameAt, memberAt, pathAt, holdersOf } = temporariesOf(code);
  const shared = new Set([...code.mentions, ...all.flatMap((one) => ("slot" in one ? [] : slotsOf(one)))]);
  const held = holdersOf((one) => {
    if (one.op === "load") return ["prototype", "__proto__"].includes(nameAt(one.key) ?? "") && !isLibrary(one.object);
    if (one.op !== "call" || memberAt(one.callee) !== "getPrototypeOf") return false;
    return "spread" in one.args || !one.args.every(isLibrary);
  });
  const exposedBy = (one: Instruction): readonly (Temp | undefined)[] => {
    if (["load", "has", "unary", "binary", "if"].includes(one.op)) return [];
    if (one.op === "set" && !shared.has(one.slot)) return [];
    if (one.op === "store" && nameAt(one.key) === "__proto__") return [one.object];
    if (one.op !== "call") return [...operandsOf(one), ...regionsOf(one).map(({ result }) => result)];
    const path = pathAt(one.callee);
    if (path.endsWith(".setPrototypeOf") && !("spread" in one.args)) return one.args.slice(0, 1);
    const isQuery = INSPECTING.test(path) || ["hasOwnProperty", "isPrototypeOf"].includes(memberAt(one.callee) ?? "");
    return isQuery ? [] : operandsOf(one);
  };
  return (
    [code.region.result, ...all.flatMap(exposedBy)].some((temp) => held.has(temp)) ||
    all.some((one) => (one.op === "closure" ? mayChangePrototype(one.code()) : one.op === "opaque" && one.reflects))
  );
});

/** Lists the properties of a variable's value that a function, or one that it creates, assigns, defines or deletes. An unknown name is undefined. */
export function propertiesWritten(code: Code, slot: Slot): readonly (string | undefined)[] {
  const { all, nameAt, pathAt, holdersOf } = temporariesOf(code);
  const held = holdersOf((one) => one.op === "get" && one.slot === slot);
  return all.flatMap((one) => {
    if (one.op === "closure") {
      const captured = one.code().mentions.filter((other) => other === slot || held.has(other));
      return captured.flatMap((other) => propertiesWritten(one.code(), other));
    }
    if (one.op === "store" || one.op === "delete") return held.has(one.object) ? [nameAt(one.key)] : [];
    if (one.op !== "call" || "spread" in one.args || !CHANGING.test(pathAt(one.callee))) return [];
    const [object, key] = one.args;
    return key !== undefined && held.has(object) ? [nameAt(key)] : [];
  });
}

function definitionOf(all: readonly Instruction[], temp: Temp): Instruction | undefined {
  return all.find((one) => "to" in one && one.to === temp);
}

/** Tests whether a function, or an arrow function inside it, uses its own `this`. */
export function usesReceiver({ self, region }: Code): boolean {
  return self !== undefined && instructionsOf(region).some((one) => slotsOf(one).includes(self));
}
