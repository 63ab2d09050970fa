/** Three clients type into a text. Now and then, one asks for what it has missed, or reloads the whole text. */
import { createEncoder, toUint8Array, writeVarUint, type Encoder } from "lib0/encoding";
import { writeSyncStep1, writeUpdate } from "y-protocols/sync";
import { Doc } from "yjs";
import type { Random, Step } from "../../application/script.ts";

const CLIENTS = [0, 1, 2];
const CALLS = 1500;
const WORDS = ["the ", "thread ", "of ", "each ", "room ", "keeps ", "a ", "document ", "and ", "sends ", "changes. "];
const SYNC_MESSAGE = 0;

function message(write: (encoder: Encoder) => void): Uint8Array {
  const encoder = createEncoder();
  writeVarUint(encoder, SYNC_MESSAGE);
  write(encoder);
  return toUint8Array(encoder);
}

export function stepsOf(room: string, random: Random): Step[] {
  const steps: Step[] = CLIENTS.map((client) => ({
    method: "join",
    args: [room, client, { socket: client }],
    isAwaited: true,
  }));
  let client = 0;
  const send = (write: (encoder: Encoder) => void): void => {
    steps.push({ method: "receive", args: [room, client, message(write)] });
  };
  // One document stands for those of all clients, which are up to date.
  const doc = new Doc();
  const text = doc.getText("text");
  doc.on("update", (update) => send((encoder) => writeUpdate(encoder, update)));
  const cursors = CLIENTS.map(() => 0);
  while (steps.length < CALLS) {
    client = random(CLIENTS.length);
    doc.clientID = 1_000_000_000 + client;
    const cursor = random(5) === 0 ? random(text.length + 1) : Math.min(cursors[client], text.length);
    const choice = random(100);
    if (choice < 2) send((encoder) => writeSyncStep1(encoder, new Doc()));
    else if (choice < 10) send((encoder) => writeSyncStep1(encoder, doc));
    else if (choice < 25 && cursor >= 3) {
      text.delete(cursor - 3, 3);
      cursors[client] = cursor - 3;
    } else {
      const word = WORDS[random(WORDS.length)];
      text.insert(cursor, word);
      cursors[client] = cursor + word.length;
    }
  }
  return [...steps, ...CLIENTS.map((leaving) => ({ method: "leave", args: [room, leaving] }))];
}
