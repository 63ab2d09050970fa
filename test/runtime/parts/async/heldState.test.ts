import { HeldState } from "../../../../runtime/parts/membrane/heldState.ts";
import type { SuspendedActivation } from "../../../../runtime/parts/async/holders.ts";
import type { StateTracker } from "../../../../runtime/parts/membrane/membraneTracker.ts";

/** Creates the state of a node whose activations all receive one record without a view. */
function holding(record: object): HeldState {
  const exposed = new Map([[record, record]]);
  return new HeldState({ fresh: new Set(), exposed, bytes: new Map() } as unknown as StateTracker);
}

it("inspects a bounded number of holders per activation, however many timers are pending", () => {
  const [settings, count] = [{}, 2000];
  const state = holding(settings);
  let inspections = 0;
  for (let i = 0; i < count; i++) {
    const holder: SuspendedActivation = {
      held: [],
      get pending() {
        inspections++;
        return 1;
      },
    };
    state.expose(settings);
    state.keepFor([holder]);
  }
  expect(inspections / count).toBeLessThan(10);
});

it("holds a record while any holder is alive, also one that a rollback revives", () => {
  const settings = {};
  const state = holding(settings);
  const holders = Array.from({ length: 50 }, () => ({ pending: 1, held: [] }));
  for (const holder of holders) state.keepFor([holder]);
  for (const holder of holders) holder.pending = 0;
  expect(state.expose(settings)).toBeUndefined();
  for (const holder of holders.slice(0, 1)) holder.pending = 1;
  expect(state.expose(settings)).toBe(settings);
});
