import { compileProject } from "../../../plugin/pipeline.ts";
import { openInMemory } from "../../support/openInMemory.ts";

it.each([
  ["constructor() { this.start(); }", []],
  ["constructor() { this.start(); } @Ask() begin(): void { this.start(); }", []],
  ["@Ask() begin(): void { this.start(); } @Ask() again(): void { this.start(); }", ["RVN165"]],
])("says that a restart loses the timer of `%s` only if no constructor starts it again", (starter, codes) => {
  const protocol = `import { Ask, Durable, Role } from "riven";
    @Role({ external: true }) export abstract class Web {}
    @Role() export class Cache { @Durable() private readonly all = new Set<string>(); private timer?: NodeJS.Timeout;
      ${starter} private start(): void { this.timer = setInterval(() => this.all.clear(), 500); }
      @Ask() put(m: { id: string }): void { this.all.add(m.id); clearInterval(this.timer); } }`;
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": protocol }), { emit: false });
  expect(diagnostics.map(({ code }) => code)).toEqual(codes);
});
