import { ComparisonLimit } from "../../../../runtime/tcp/transport/comparisonLimit.ts";

afterEach(() => void jest.restoreAllMocks());

it("makes only the certificate that has used much time wait", () => {
  const now = jest.spyOn(performance, "now").mockReturnValue(0);
  jest.spyOn(process, "threadCpuUsage").mockReturnValue({ user: 900_000, system: 0 });
  const limit = new ComparisonLimit();
  limit.run("ann", () => 1);
  expect(() => limit.run("ann", () => 2)).toThrow("have taken too long");
  expect(limit.run("bob", () => 3)).toBe(3);
  now.mockReturnValue(20_000);
  expect(limit.run("ann", () => 4)).toBe(4);
});

it("does not charge a certificate for the work of other threads", () => {
  jest.spyOn(process, "cpuUsage").mockReturnValue({ user: 900_000, system: 0 });
  jest.spyOn(process, "threadCpuUsage").mockReturnValue({ user: 1000, system: 0 });
  const limit = new ComparisonLimit();
  expect([limit.run("ann", () => 1), limit.run("ann", () => 2)]).toEqual([1, 2]);
});
