/** What is committed of the samples is what comes of them. */
import { emitComponents } from "../../plugin/emit/emitComponents.ts";
import { applyPlans } from "../../plugin/planner/applyPlans.ts";
import { injected } from "./injected.ts";

it.each([...injected.recordings.samples])(
  "samples/%s",
  (_name, { protocol, plans, folder, messages, schema, committed }) => {
    const { diagnostics, rewrite } = applyPlans({ ...protocol }, plans);
    expect(diagnostics).toEqual([]);
    // Not by `toEqual`, which takes a second to say how two files differ.
    const changed = emitComponents(protocol, rewrite, { folder, messages, schema }).filter(
      ({ path, text }) => !committed.some((file) => file.path === path && file.text === text),
    );
    expect(changed.map(({ path }) => path)).toEqual([]);
  },
);
