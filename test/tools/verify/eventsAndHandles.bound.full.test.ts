/** The verifier gives a service stand-ins for the application, and compares what they receive. */
import type { WorkloadSpec } from "../../../decorators/schema.ts";
import { generateSystem } from "../../../tools/simulator/workload/generateSystem.ts";
import { verifySystem } from "../../../tools/verify/index.ts";
import * as chat from "../../runtime/threads/chat/chat.ts";
import * as members from "../../runtime/threads/chat/members.ts";
import { ChatMain } from "../../runtime/threads/chat/rewritten/chat.main.ts";
import rewritten, { schema } from "../../runtime/threads/chat/rewritten/index.ts";

const spec: WorkloadSpec = { name: "chat", schema, nodes: {}, strings: [], numbers: [] };

function verify(main: typeof ChatMain): ReturnType<typeof verifySystem> {
  const components = { ...rewritten.components, Chat: { main } };
  const system = generateSystem(spec, [chat, members], "load");
  return verifySystem({ system, rewritten: { ...rewritten, components }, seeds: 12, operations: 12 });
}

it("accepts the generated components", () => {
  expect(verify(ChatMain).verdict).toBe("refines");
});

it("finds an event that the original does not emit", () => {
  class Louder extends ChatMain {
    override say(room: string, text: string): number {
      this.emit("open", room);
      return super.say(room, text);
    }
  }
  expect(JSON.stringify(verify(Louder).violations[0])).toContain("emit");
});

it("finds a call of a handle that the original does not make", () => {
  class Ruder extends ChatMain {
    override history(room: string, each: (text: string) => void): void {
      super.history(room, each);
      each("and that is all");
    }
  }
  expect(JSON.stringify(verify(Ruder).violations[0])).toContain("and that is all");
});
