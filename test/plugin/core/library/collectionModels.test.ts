/** Compares the models with the engine, and both with recorded results. */
import { evaluateModels, nativeOf, type Member } from "./natives.ts";
import { evaluate } from "./values.ts";

const models = evaluateModels();

const SET = "Set.prototype.";
const ITERATOR = "Iterator.prototype.";
const SMALL = "new Set([3, 1])";
const LARGE = "new Set([1, 2, 3])";

/** The member, its operands, and the result followed by the log of the steps and the calls. */
const CASES: readonly (readonly [name: string, operands: string, outcome: string])[] = [
  ["Map.prototype.getOrInsert", "new Map([[1, null]]), 1, 5", "null"],
  ["Map.prototype.getOrInsert", "new Map(), 1, 5", "5"],
  ["Map.prototype.getOrInsertComputed", "new Map([[1, 2]]), 1, spy(() => 5)", "2"],
  ["Map.prototype.getOrInsertComputed", "new Map(), -0, spy((key) => 1 / key > 0)", "true f(0)"],
  ["Map.groupBy", "Map, [1, 2, 3], spy((x) => x % 2)", "[[1,[1,3]],[0,[2]]] f(1,0) f(2,1) f(3,2)"],
  ["Object.groupBy", 'Object, [1, 2], () => "__proto__"', '{"__proto__":[1,2]}'],
  [`${SET}union`, `${SMALL}, ${LARGE}`, "[3,1,2]"],
  [`${SET}union`, `${SMALL}, undefined`, "TypeError"],
  [`${SET}intersection`, `${SMALL}, ${LARGE}`, "[3,1]"],
  [`${SET}intersection`, `${LARGE}, ${SMALL}`, "[3,1]"],
  [`${SET}difference`, `${LARGE}, new Map([[2, 1]])`, "[1,3]"],
  [`${SET}symmetricDifference`, `${LARGE}, new Set([4, 1])`, "[2,3,4]"],
  [`${SET}isSubsetOf`, `${SMALL}, ${LARGE}`, "true"],
  [`${SET}isSupersetOf`, `${SMALL}, ${LARGE}`, "false"],
  [`${SET}isDisjointFrom`, `${SMALL}, new Set([2])`, "true"],
  [`${ITERATOR}toArray`, "steps(7, 8)", "[7,8] 7 8"],
  [`${ITERATOR}forEach`, "steps(7, 8), spy(() => 1)", "undefined 7 f(7,0) 8 f(8,1)"],
  [`${ITERATOR}some`, "steps(7, 8), spy(() => 1)", "true 7 f(7,0) closed"],
  [`${ITERATOR}every`, "steps(7, 8), spy(() => 0)", "false 7 f(7,0) closed"],
  [`${ITERATOR}find`, "steps(7, 8), spy(() => null.x)", "TypeError 7 f(7,0) closed"],
  [`${ITERATOR}reduce`, "steps(7, 8), spy((a, b) => a + b)", "15 7 8 f(7,8,1)"],
  [`${ITERATOR}reduce`, "steps(), spy(() => 0)", "TypeError"],
  [`${ITERATOR}map`, "steps(7, 8), spy((x) => -x)", "[-7,-8] returned 7 f(7,0) 8 f(8,1)"],
  [`${ITERATOR}filter`, "steps(7, 8), spy((x) => x > 7)", "[8] returned 7 f(7,0) 8 f(8,1)"],
  [`${ITERATOR}flatMap`, "steps(7, 8), (x) => new Set([x, 0])", "[7,0,8,0] returned 7 8"],
  [`${ITERATOR}flatMap`, 'steps(7), () => "ab"', "TypeError returned 7 closed"],
  [`${ITERATOR}take`, "steps(7, 8), 1.5", "[7] returned 7 closed"],
  [`${ITERATOR}drop`, "steps(7, 8), 1", "[8] returned 7 8"],
];

function outcomeOf(member: Member, operands: string): string {
  const log: string[] = [];
  const spy =
    (f: Member): Member =>
    (...args) => (log.push(`f(${args.join()})`), f(...args));
  const steps = (...items: number[]): object => {
    const yielded: number[] = [];
    function* step(): Generator<number> {
      try {
        for (const [i, item] of items.entries()) {
          log.push(String(item));
          yielded.push(i);
          yield item;
        }
        items.length = 0;
      } finally {
        if (items.length > 0) log.push("closed");
      }
    }
    return Object.assign(step(), { yielded });
  };
  const [receiver, ...args] = (evaluate(`(spy, steps) => [${operands}]`) as Member)(spy, steps) as unknown[];
  try {
    const result = member.apply(receiver, args);
    if ("next" in Object(result)) log.push("returned");
    const listed = Symbol.iterator in Object(result) ? [...(result as Iterable<unknown>)] : result;
    return [listed === undefined ? "undefined" : JSON.stringify(listed), ...log].join(" ");
  } catch (error) {
    return [(error as Error).name, ...log].join(" ");
  }
}

it.each(CASES)("the model of %s has the engine's outcome for %s", (name, operands, outcome) => {
  expect(outcomeOf(models[name] as Member, operands)).toBe(outcome);
  expect(outcomeOf(nativeOf(name), operands)).toBe(outcome);
});
