import { readFileSync } from "node:fs";
import { riven } from "./riven.ts";

/** Lists the names under the headings of a help text, apart from its options and arguments. */
function commandsIn(help: string): readonly string[] {
  const sections = help.split("\n\n").filter((section) => !/^(Options|Arguments|Examples):/.test(section));
  return sections.flatMap((section) => section.match(/(?<=^ {2})[a-z]+/gm) ?? []);
}

test("there are no subcommands, and at most 19 commands, even with those that only a bundle has", async () => {
  const listed = commandsIn((await riven(["--help"])).out);
  expect(listed).toEqual(expect.arrayContaining(["check", "deploy", "help"]));
  expect(listed.length).toBeLessThanOrEqual(19);
  const commands = listed.filter((name) => name !== "help");
  for (const name of commands) expect((await riven([name, "--help"])).out).not.toContain("[command]");

  const [usage = ""] = /(?<=USAGE = `)[^`]+/.exec(readFileSync("tools/cluster/process/bundleMain.ts", "utf8")) ?? [];
  expect(commandsIn(usage)).toContain("start");
  expect(new Set([...commands, ...commandsIn(usage)]).size).toBeLessThanOrEqual(19);
});
