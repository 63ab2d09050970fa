import { removeScratchFolder } from "../../support/fixtures.ts";
import { examineProgram, expand } from "./examineShape.ts";
import { SHAPES } from "./shapes.ts";

afterAll(removeScratchFolder);

it.each(Object.entries(SHAPES))("the shape of %s starts from a program that its rule proves", async (name, shape) => {
  const examined = await examineProgram(
    name.replaceAll(" ", "-"),
    expand(shape, () => 0),
    300,
  );
  expect(examined).toMatchObject({ kind: "verified", rules: expect.arrayContaining([shape.rule]) as unknown });
});

it("finds the inputs of each iteration when a loop over a copy both draws and sets a timer", async () => {
  const members = `@Durable() private readonly jobs = new Map<string, { client: string; tries: number }>();
    @On() add(m: { id: string }, from: Ref<Client>): void {
      if (!this.jobs.has(m.id)) this.jobs.set(m.id, { client: from.id, tries: 0 });
    }
    @Every(50) async resume(): Promise<void> {
      for (const [id] of [...this.jobs]) void this.run(id, Math.random());
    }
    private async run(id: string, value: number): Promise<void> {
      await new Promise((resolve) => setTimeout(resolve, 5));
      const job = this.jobs.get(id)!;
      job.tries += 2;
      this.clients.at(job.client).told({ id, value });
    }`;
  const shape = { rule: "partial partitioning", members, plan: '{ main: { by: "id", into: 2 } }' } as const;
  const files = expand(shape, () => 0);
  expect(await examineProgram("draws-and-timers", files, 4000)).toMatchObject({ kind: "verified" });
});
