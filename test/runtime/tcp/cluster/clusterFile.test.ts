import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ClusterFile, readClusterFile } from "../../../../runtime/tcp/cluster/clusterFile.ts";

const file: ClusterFile = {
  riven: 1,
  name: "shop",
  id: "1",
  rewritten: true,
  roles: { Store: { nodes: ["store"], configuration: ["Zürich"] } },
  clients: {},
  processes: [{ name: "store", address: "127.0.0.1:7400", instances: ["Store/store#main.0"] }],
  kubernetes: { image: "shop", cpu: "1", storage: "1Gi", requireSpread: false },
};
const text = JSON.stringify(file);

function read(bytes: Uint8Array): ClusterFile {
  const directory = mkdtempSync(join(tmpdir(), "riven-cluster-file-"));
  try {
    writeFileSync(join(directory, "cluster.json"), bytes);
    return readClusterFile(join(directory, "cluster.json"));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

it("reads a file with a byte order mark", () => {
  expect(read(Buffer.from(`\uFEFF${text}`))).toEqual(file);
});

it.each([
  ["UTF-16", Buffer.from(`\uFEFF${text}`, "utf16le")],
  ["UTF-16 without a byte order mark", Buffer.from(text.replace("ü", "u"), "utf16le")],
  ["Latin-1", Buffer.from(text, "latin1")],
])("names the encoding when it refuses a file in %s", (_, bytes) => {
  expect(() => read(bytes)).toThrow("saved as UTF-8 and not as UTF-16");
});

it.each([text.replace(/}\s*$/, ",}"), `// The cluster.\n${text}`])(
  "names the syntax of a file that is no JSON",
  (edited) => {
    expect(() => read(Buffer.from(edited))).toThrow(/must be JSON, which has no comments and no trailing commas: /);
  },
);
