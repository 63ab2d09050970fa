/** Compares the compiler's output for each sample with the committed files. */
import { emitComponents } from "../../plugin/emit/emitComponents.ts";
import { applyPlans } from "../../plugin/planner/applyPlans.ts";
import { injected } from "./injected.ts";

it.each([...injected.recordings.samples])(
  "samples/%s",
  (_name, { protocol, plans, folder, messages, schema, committed }) => {
    const { diagnostics, rewrite } = applyPlans({ ...protocol }, plans);
    expect(diagnostics).toEqual([]);
    // `toEqual` would take a second to compute the diff of two files.
    const changed = emitComponents(protocol, rewrite, { folder, messages, schema }).filter(
      ({ path, text }) => !committed.some((file) => file.path === path && file.text === text),
    );
    expect(changed.map(({ path }) => path)).toEqual([]);
  },
);
