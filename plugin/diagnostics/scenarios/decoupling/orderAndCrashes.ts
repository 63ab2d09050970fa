/** What came of running the wrong examples all the same. Made by `npm run docs:diagnostics`. */
import type { Scenario } from "../../scenario.ts";

export const scenarios: { readonly [code: string]: Scenario } = {
  RVN210: {
    participants: ["client-1", "primary, main", "primary, shipper", "replica"],
    steps: [
      { from: "client-1", to: "primary, main", message: "put()" },
      { at: "primary, main", notes: ["entries is 0", "sets entries to 1"] },
      { from: "client-1", to: "primary, main", message: "put()" },
      { at: "primary, main", notes: ["entries is 1", "sets entries to 2"] },
      { from: "primary, main", to: "primary, shipper", message: "the rest of put" },
      { from: "primary, main", to: "primary, shipper", message: "the rest of put" },
      { from: "primary, shipper", to: "replica", message: 'apply({ client: "client-1", entry: 2 })' },
      { at: "replica", notes: ["last is 0", "sets last to 2"] },
      { from: "primary, shipper", to: "replica", message: 'apply({ client: "client-1", entry: 1 })' },
      { at: "replica", notes: ["last is 2", "sets last to 1"] },
    ],
    outcome: "As it is written, the protocol does not come to this, whatever the order of these messages.",
  },
  RVN211: {
    participants: ["painter-1", "screen, main", "screen, canvas"],
    steps: [
      { from: "painter-1", to: "screen, canvas", message: "draw()" },
      { at: "screen, canvas", notes: ["strokes is 0", "sets strokes to 1"] },
      { from: "screen, canvas", to: "painter-1", message: "drawn({ strokes: 1 })" },
      { from: "painter-1", to: "screen, main", message: "show()" },
      { at: "screen, main", notes: ['title is "untitled"'] },
      { from: "painter-1", to: "screen, main", message: 'begin({ title: "Dawn" })' },
      { at: "screen, main", notes: ['sets title to "Dawn"'] },
      { from: "screen, main", to: "painter-1", message: 'shown({ title: "untitled" })' },
    ],
    outcome: "As it is written, the protocol does not come to this, whatever the order of these messages.",
  },
  RVN213: {
    participants: ["coordinator-1", "participant, main", "participant, archive"],
    steps: [
      { from: "coordinator-1", to: "participant, main", message: 'prepare({ id: "t0" })' },
      { from: "participant, main", to: "participant, archive", message: "the rest of prepare" },
      { at: "participant, archive", notes: ['sets prepared["t0"] to true'] },
      { from: "participant, main", to: "coordinator-1", message: 'voted({ id: "t0" })' },
    ],
    outcome:
      "The answer has left, and the record that it rests on may not be on stable storage yet: a crash now, and it is forgotten.",
  },
  RVN214: {
    participants: ["customer-1", "shop, main", "shop, resumer"],
    steps: [
      { from: "customer-1", to: "shop, main", message: 'order({ order: "o0" })' },
      { at: "shop, main", notes: ['sets pending["o0"] to "customer-1"'] },
      { at: "shop, main", notes: ["crashes, and comes back"] },
      { at: "shop, resumer", notes: ["resume, as it comes back", "pending is empty"] },
    ],
    outcome: 'As it is written, the protocol sends remembered({ order: "o0" }) to customer-1.',
  },
  RVN228: {
    participants: ["guest-1", "house, main", "house, rooms"],
    steps: [
      { from: "guest-1", to: "house, rooms", message: 'enter({ room: "lobby" })' },
      { at: "house, rooms", notes: ['rooms["lobby"] is false'] },
      { from: "house, rooms", to: "guest-1", message: "entered({ known: false })" },
      { at: "house, main", notes: ["open, as it starts", "sets guests to 1"] },
      { from: "house, main", to: "house, rooms", message: "the rest of open" },
      { at: "house, rooms", notes: ['sets rooms["lobby"] to true'] },
    ],
    outcome: "As it is written, the protocol does not come to this, whatever the order of these messages.",
  },
  RVN240: {
    participants: ["buyer-1", "shop, main", "shop, shipping"],
    steps: [
      { from: "buyer-1", to: "shop, main", message: 'pay({ order: "o" })' },
      { at: "shop, main", notes: ["payments is 0", "sets payments to 1"] },
      { from: "shop, main", to: "buyer-1", message: "receipt({ number: 1 })" },
      { from: "buyer-1", to: "shop, shipping", message: 'ship({ order: "o" })' },
      { at: "shop, shipping", notes: ['paid["o"] is false'] },
    ],
    outcome: 'As it is written, the protocol sends shipped({ order: "o" }) to buyer-1.',
  },
};
