import {
  checkLinearizability,
  formatOf,
  HistoryError,
  operationsOf,
  readHistory,
  builtInModels,
  type HistoryEvent,
  type Operation,
} from "../../../tools/linearizability/index.ts";

function eventsOf(text: string, options: { readonly independent?: boolean } = {}): readonly HistoryEvent[] {
  return [...readHistory(text, formatOf(text), options)];
}

function operationsIn(text: string, model: string, options: { readonly independent?: boolean } = {}) {
  const builtIn = builtInModels[model]?.({});
  if (builtIn === undefined) throw new Error(`There is no ${model}.`);
  return { builtIn, operations: operationsOf(readHistory(text, formatOf(text), options), builtIn.dialect) };
}

const json = (...events: readonly object[]): string => events.map((event) => JSON.stringify(event)).join("\n");

test("reads JSON lines", () => {
  const text = json(
    { process: "a", type: "invoke", f: "put", key: "k", value: "1", time: 5 },
    { process: 1, type: "invoke", f: "get", key: "k", time: 6 },
    { process: "a", type: "ok", f: "put", key: "k", value: "1", time: 7 },
    { process: 1, type: "ok", f: "get", key: "k", value: "1", time: 8 },
  );
  const { operations } = operationsIn(`\n${text.replaceAll("\n", "\r\n")}\n\n`, "kv");
  expect(operations).toEqual([
    { process: "a", input: { key: "k", f: "put", value: "1" }, output: undefined, invoked: 1, returned: 3 },
    { process: 1, input: { key: "k", f: "get" }, output: "1", invoked: 2, returned: 4 },
  ]);
});

test("reads top-level EDN maps and ignores Jepsen's extra data", () => {
  const text = [
    "{:process 0, :type :invoke, :f :write, :value 3, :time 12, :index 0}",
    "#jepsen.history.Op{:index 1, :time 13, :type :info, :process :nemesis, :f :start, :value nil}",
    '{:process 0, :type :ok, :f :write, :value 3, :time 14N, :index 2, :error [:x "a\\"b" #{1 2} \\newline 1.5e3]}',
    "#_ {:process 9}",
    "{:process 1, :type :invoke, :f :read, :value nil}",
    "{:process 1, :type :info, :f :read, :value nil, :error :timed-out}",
  ].join("\n");
  const { operations } = operationsIn(text, "register");
  expect(operations).toEqual([
    { process: 0, input: { f: "write", value: 3 }, output: undefined, invoked: 1, returned: 2 },
    { process: 1, input: { f: "read" }, invoked: 3, returned: Number.POSITIVE_INFINITY },
  ]);
});

test.each(["[", "("])("reads an EDN sequence that begins with %s", (opening) => {
  const closing = opening === "[" ? "]" : ")";
  const text = `; a comment\n${opening}{:process 0 :type :invoke :f :cas :value [1 2]}\n {:process 0 :type :fail :f :cas :value [1 2]}${closing}\n`;
  expect(eventsOf(text)).toMatchObject([
    { type: "invoke", f: "cas", value: [1, 2], line: 2 },
    { type: "fail", line: 3 },
  ]);
  expect(operationsIn(text, "register").operations).toEqual([]);
});

test("reads EDN with independent keys", () => {
  const text = [
    "{:process 0 :type :invoke :f :cas :value [7 [1 2]]}",
    "{:process 0 :type :ok :f :cas :value [7 [1 2]]}",
  ];
  expect(operationsIn(text.join("\n"), "register", { independent: true }).operations).toMatchObject([
    { input: { key: 7, f: "cas", from: 1, to: 2 }, output: true },
  ]);
});

test("reads Porcupine's key-value EDN", () => {
  const text = [
    '{:process 0, :type :invoke, :f :append, :key "0", :value "x 0 0 y"}',
    '{:process 1, :type :invoke, :f :get, :key "0", :value nil}',
    '{:process 0, :type :ok, :f :append, :key "0", :value "x 0 0 y"}',
    '{:process 1, :type :ok, :f :get, :key "0", :value "x 0 0 y"}',
  ].join("\n");
  const { builtIn, operations } = operationsIn(text, "kv");
  expect(checkLinearizability(operations, builtIn.model).verdict).toBe("linearizable");
});

test("reads a Jepsen log and ignores other lines", () => {
  const text = [
    "INFO  jepsen.core - Worker 0 starting",
    "INFO  jepsen.util - 2 \t:invoke :write \t38 \t:hint 0",
    "INFO  jepsen.util - :nemesis\t:info\t:start\tnil",
    "INFO  jepsen.util - 2\t:ok\t:write\t38",
  ].join("\n");
  expect(formatOf(text)).toBe("log");
  expect(eventsOf(text)).toEqual([
    { process: 2, type: "invoke", f: "write", value: 38, line: 2 },
    { process: 2, type: "ok", f: "write", value: 38, line: 4 },
  ]);
});

test("parses the operations of each model", () => {
  const answered = (model: string, f: string, argument: unknown, answer: unknown): Operation | undefined =>
    operationsIn(
      json({ process: 0, type: "invoke", f, value: argument }, { process: 0, type: "ok", f, value: answer }),
      model,
    ).operations[0];
  expect(answered("set", "contains", 1, true)).toMatchObject({ input: { f: "contains", value: 1 }, output: true });
  expect(answered("set", "read", null, [1])).toMatchObject({ output: [1] });
  expect(answered("queue", "dequeue", null, null)).toMatchObject({ input: { f: "dequeue" }, output: null });
  expect(answered("counter", "add", 2, null)).toMatchObject({ input: { f: "add", value: 2 }, output: undefined });
  expect(answered("lock", "acquire", null, null)).toMatchObject({ input: { owner: 0 }, output: true });
  expect(answered("lock", "release", "me", false)).toMatchObject({ input: { owner: "me" }, output: false });
  expect(answered("list", "append", "x", null)).toMatchObject({ input: { f: "append", value: "x" } });
  expect(answered("log", "read", null, ["x"])).toMatchObject({ output: ["x"] });
});

const invoke = { process: 0, type: "invoke", f: "read" };

test.each<readonly [name: string, text: string, line: number, message: string]>([
  ["invalid JSON", `${json(invoke)}\n{"process": `, 2, "not JSON"],
  ["a line that is not an object", '{"process": 0, "type": "invoke", "f": "read"}\n3', 2, "must be an object"],
  ["an unknown property", json({ ...invoke, valve: 1 }), 1, '"valve"'],
  ["a missing process", json({ type: "ok", f: "read" }), 1, '"process"'],
  ["an unknown type", json({ ...invoke, type: "okay" }), 1, '"type"'],
  ["a decreasing time", json({ ...invoke, time: 2 }, { ...invoke, process: 1, time: 1 }), 2, "before"],
  ["two pending operations of one process", json(invoke, invoke), 2, "line 1"],
  ["a response without an invocation", json({ ...invoke, type: "ok" }), 1, "no read in flight"],
  ["a response to another operation", json(invoke, { ...invoke, type: "ok", f: "write" }), 2, "invoked read"],
  ["an unknown operation", json({ ...invoke, f: "peek" }), 1, "read, write and cas"],
  ["a cas of one value", json({ ...invoke, f: "cas", value: 3 }), 1, "[expected, new]"],
  ["an unclosed map", "{:process 0\n :type :ok", 1, "never closed"],
  ["a key without a value", "{:process}", 1, "key without a value"],
  ["an unclosed string", '{:process 0 :value "abc\n', 1, "never closed"],
  ["a malformed number", "\n{:process 1/2x}", 2, "1/2x"],
  ["an unmatched bracket", "{:process 0 ]}", 1, "Unmatched ]"],
  ["an unknown escape", '{:process "\\q"}', 1, "\\q"],
  ["input after the list", "[]\n{:process 0}", 2, "input after the list"],
  ["an unclosed list", "[{:process :nemesis}\n", 2, "ends before"],
  ["excessive nesting", `{:value ${"[".repeat(100_000)}`, 1, "levels deep"],
  ["an event without a type", "{:process 0 :f :read}", 1, ":type"],
  ["an event without a process", "{:type :ok :f :read}", 1, ":process"],
  ["a duplicate field", "{:process 0 :process 1}", 1, "twice"],
  ["an event that is not a map", "#{1 2}", 1, "must be a map"],
  ["a log line without a value", "INFO  jepsen.util - 0\t:invoke\t:read", 1, "its value"],
])("rejects %s and reports the line", (_name, text, line, message) => {
  let thrown: unknown;
  try {
    operationsIn(text, "register");
  } catch (error) {
    thrown = error;
  }
  expect(thrown).toBeInstanceOf(HistoryError);
  expect(thrown).toMatchObject({ line });
  expect(String(thrown)).toContain(message);
});

test("rejects a value without a key when keys are independent", () => {
  expect(() => eventsOf("{:process 0 :type :invoke :f :read :value nil}", { independent: true })).toThrow(
    "[key value]",
  );
});
