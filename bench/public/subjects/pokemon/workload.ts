/** Two players with random teams make random choices. The battles are played here to learn which ones are open. */
import showdown, { type Side } from "pokemon-showdown";
import type { Random, Step } from "../../application/script.ts";
import type { Seed } from "./wrapper.ts";

const BATTLES = 3;

function choiceOf(side: Side, random: Random): string {
  const bench = side.pokemon.filter(({ fainted, isActive }) => !fainted && !isActive);
  const switches = side.requestState === "switch" || random(10) === 0;
  if (switches && bench.length > 0) return `switch ${bench[random(bench.length)].position + 1}`;
  return `move ${1 + random(side.active[0].moveSlots.length)}`;
}

function play(id: string, random: Random): Step[] {
  const draw = (): Seed => `${random(65_536)},${random(65_536)},${random(65_536)},${random(65_536)}`;
  const [seed, p1, p2] = [draw(), { name: "Ada", seed: draw() }, { name: "Bob", seed: draw() }];
  const steps: Step[] = [{ method: "start", args: structuredClone([id, seed, p1, p2]) }];
  const battle = new showdown.Battle({ formatid: showdown.toID("gen9randombattle"), seed, p1, p2 });
  battle.sendUpdates();
  const choose = (side: Side, choice: string): boolean => {
    steps.push({ method: "choose", args: [id, side.id, choice] });
    const isAccepted = battle.choose(side.id, choice);
    battle.sendUpdates();
    return isAccepted;
  };
  while (!battle.ended) {
    const side = battle.sides.find((candidate) => !candidate.isChoiceDone());
    if (side === undefined) throw new Error(`The battle ${id} has not ended, but no side has a choice.`);
    // A move may be disabled, and a Pokémon trapped.
    if (!choose(side, choiceOf(side, random))) choose(side, "default");
  }
  return steps;
}

export function stepsOf(id: string, random: Random): Step[] {
  return Array.from({ length: BATTLES }, () => play(id, random)).flat();
}
