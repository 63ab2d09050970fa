/** The example that `riven init` writes: a service, and a program that calls it. */
import { specifierOf, type ImportEnding } from "../../../plugin/internal.ts";

export interface ExampleFile {
  readonly name: string;
  readonly text: string;
  /** A short description for the command's output. */
  readonly description: string;
}

/** @param ending The extension that the project uses in relative imports. */
export function exampleFiles(ending: ImportEnding, extension: ".ts" | ".mts" = ".ts"): readonly ExampleFile[] {
  const module = JSON.stringify(specifierOf(`notes${extension}`, ".", ending));
  return [
    { name: `notes${extension}`, text: SERVICE, description: "an example service" },
    { name: `app${extension}`, text: APPLICATION.replace("MODULE", module), description: "a program that calls it" },
  ];
}

const SERVICE = `import { Ask, Service } from "riven";

/** Each method touches the notes of one user, so Riven can divide the users between the cores. */
@Service()
export class Notes {
  private readonly notes = new Map<string, string[]>();

  @Ask() add(user: string, text: string): void {
    const own = this.notes.get(user) ?? [];
    own.push(text);
    this.notes.set(user, own);
  }

  @Ask() find(user: string, word: string): string[] {
    const own = this.notes.get(user) ?? [];
    return own.filter((text) => text.toLowerCase().includes(word.toLowerCase()));
  }
}
`;

/** A CommonJS project has no top-level `await`. */
const APPLICATION = `import { service } from "riven/runtime";
import { Notes } from MODULE;

async function main(): Promise<void> {
  const notes = await service(Notes);
  await notes.add("ada", "Buy milk");
  await notes.add("ada", "Call Charles");
  console.log(await notes.find("ada", "milk"));
}

void main();
`;
