import { protectBuiltIns } from "../../../../runtime/host/builtIns.ts";
import { takeThread } from "../../../../runtime/state/owner.ts";
import { analysed } from "../analysed.ts";

it("gives the same result in a process in which a host has protected the built-ins", () => {
  const top = "class Policy { declare __proto__?: Policy; max(): number { return 3; } } const POLICY = new Policy();";
  const analyse = () => analysed("@On() h(): void { if (POLICY.__proto__) this.only.take({ id: 'a' }); }", top);
  const before = analyse();
  takeThread("process");
  protectBuiltIns();
  expect(analyse()).toEqual(before);
});
