import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { diskFiles, replaceFile } from "../../../../../runtime/parts/durable/storage/fileOperations.ts";
import { temporaryDirectory } from "../../../../../runtime/parts/durable/storage/temporaryDirectory.ts";

/** Holds a file open until its replacement has been written beside it. */
const READER = `const [, file] = process.argv;
  fs.openSync(file, "r");
  console.log("open");
  process.stdin.on("end", process.exit).resume();
  setInterval(() => fs.existsSync(file + ".draft") && setTimeout(process.exit, 50), 5);`;

it("replaces a file that another process is reading", async () => {
  const parent = temporaryDirectory("riven-files-");
  const directory = join(parent.path, "new", "nested");
  diskFiles.makeDirectory(directory);
  replaceFile(diskFiles, directory, "file", "before");
  const reader = spawn(process.execPath, ["-e", READER, join(directory, "file")]);
  await once(reader.stdout, "data");
  try {
    replaceFile(diskFiles, directory, "file", "after");
    expect([readdirSync(directory), readFileSync(join(directory, "file"), "utf8")]).toEqual([["file"], "after"]);
  } finally {
    reader.kill();
    await once(reader, "close");
    parent.release();
  }
});

it("says that --permission forbids durable state, even in a directory that exists", () => {
  const script = `require("./runtime/parts/durable/storage/fileOperations.ts").diskFiles.makeDirectory(".")`;
  const flags = ["--permission", "--allow-fs-read=*", "--allow-fs-write=*"];
  const env = { ...process.env, NODE_OPTIONS: "" };
  const { stderr } = spawnSync(process.execPath, [...flags, "-e", script], { env, encoding: "utf8" });
  expect(stderr).toMatch(/^Error: Node forbids fsync under --permission/m);
});
