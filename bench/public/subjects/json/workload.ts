/** Someone edits a configuration of about 8 KB that has a schema. Each edit is answered with the diagnostics. */
import { TextDocument } from "vscode-languageserver-textdocument";
import type { Random, Step } from "../../application/script.ts";

const SERVERS = 30;
const CALLS = 200;
const REGIONS = ["eu-west", "eu-north", "us-east", "us-west", "ap-south"];

const SERVER = {
  type: "object",
  required: ["name", "port"],
  additionalProperties: false,
  properties: {
    name: { type: "string", pattern: "^[a-z0-9-]+$", description: "The name in logs and metrics." },
    port: { type: "integer", minimum: 1, maximum: 65_535, description: "The port to listen on." },
    region: { enum: REGIONS, description: "Where the server runs." },
    replicas: { type: "integer", minimum: 1, default: 1, description: "The number of instances." },
    public: { type: "boolean", description: "Whether the load balancer exposes it." },
    tags: { type: "array", items: { type: "string" }, uniqueItems: true, description: "Labels for searches." },
    limits: { type: "object", additionalProperties: { type: "number" }, description: "The most that it may use." },
    command: { type: "string", description: "Replaces the command of the image." },
    timeout: { type: "number", default: 30, description: "The seconds until a request fails." },
  },
};
const SCHEMA = JSON.stringify({ type: "object", properties: { servers: { type: "array", items: SERVER } } });

export function stepsOf(uri: string, random: Random): Step[] {
  const servers = Array.from({ length: SERVERS }, (_, index) => ({
    name: `server-${index}`,
    port: 1024 + random(60_000),
    region: REGIONS[random(REGIONS.length)],
    replicas: 1 + random(8),
    public: random(2) === 0,
    tags: [`team-${random(9)}`, `tier-${random(3)}`],
    limits: { cpu: 1 + random(4), memory: 256 << random(5) },
  }));
  const text = TextDocument.create(uri, "json", 0, JSON.stringify({ servers }, undefined, 2));
  const steps: Step[] = [{ method: "open", args: [uri, text.getText(), SCHEMA] }];
  while (steps.length < CALLS) {
    const ports = [...text.getText().matchAll(/(?<="port": )\d+/g)];
    const regions = [...text.getText().matchAll(/(?<="region": ")/g)];
    const server = random(SERVERS);
    if (random(4) === 0) {
      // The cursor is in a value, or before a property.
      const offset = regions[server].index - (random(2) === 0 ? 0 : '"region": "'.length + 1);
      steps.push({ method: "complete", args: [uri, text.positionAt(offset)] });
    } else {
      const { index, 0: port } = ports[server];
      const range = { start: text.positionAt(index), end: text.positionAt(index + port.length) };
      // About one port in ten is too high.
      const newText = String(1024 + random(72_000));
      TextDocument.update(text, [{ range, text: newText }], steps.length);
      steps.push({ method: "edit", args: [uri, [{ range, newText }]] });
    }
  }
  return steps;
}
