import { allowedCores } from "../../../../tools/performance/measure/cores.ts";

it.each([
  ["5", [5]],
  ["0-1", [0, 1]],
  ["2,4-6,9", [2, 4, 5, 6, 9]],
])("reads the list of cores %s", (list, cores) => {
  expect(allowedCores(`Cpus_allowed:\tff\nCpus_allowed_list:\t${list}\nMems_allowed_list:\t0\n`)).toEqual(cores);
});
