import { execFileSync } from "node:child_process";
import { asksForRealThreads, isLoadedByRunner, staysOnThisThread } from "../../../runtime/threads/testRunner.ts";

afterEach(() => void (process.env["RIVEN_THREADS"] = "real"));

it("notices Jest, and leaves its thread only on request", () => {
  expect([isLoadedByRunner(Map), staysOnThisThread(Map)]).toEqual([true, false]);
  process.env["RIVEN_THREADS"] = "";
  expect(staysOnThisThread(Map)).toBe(true);
});

it("refuses another value of RIVEN_THREADS", () => {
  process.env["RIVEN_THREADS"] = "4";
  expect(asksForRealThreads).toThrow('RIVEN_THREADS is "4". Set it to "real"');
});

it.each([
  [[], "false,false,true,false"],
  [["--experimental-test-module-mocks"], "true,true,true,false"],
])("tells a served class from a bundled one in a process that a test starts with %j", (flags, expected) => {
  const script = `
    import { attachBuild } from "./runtime/embedded/attachBuild.ts";
    import { asksForRealThreads, isLoadedByRunner } from "./runtime/threads/testRunner.ts";
    const [own, bundled, served] = [class {}, class {}, class {}];
    attachBuild([bundled], { program: "" });
    attachBuild([served], {});
    console.log([...[own, bundled, served].map(isLoadedByRunner), asksForRealThreads()].join());`;
  const argv = [...flags, "--import", "tsx", "--input-type=module", "--eval", script];
  expect(execFileSync(process.execPath, argv, { env: { ...process.env }, encoding: "utf8" }).trim()).toBe(expected);
});
