/** `node record.js SUBJECT KEY...` writes the scripts of a subject. */
import { writeScripts, type Random, type Workload } from "./script.ts";

function seededRandom(seed: number): Random {
  let state = seed;
  return (limit) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
}

const [subject = "", ...keys] = process.argv.slice(2);
const { stepsOf } = (await import(`../subjects/${subject}/workload.js`)) as Workload;
const random = seededRandom(1);
writeScripts(
  subject,
  keys.map((key) => ({ key, steps: stepsOf(key, random) })),
);
