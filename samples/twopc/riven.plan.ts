import { plan } from "riven";
import { Coordinator, Participant } from "./protocol.ts";

export default [
  plan(Coordinator, {
    requester: { moves: ["begin -> Participant.prepare"], by: "id", into: 3 },
    committer: { moves: ["voted", "ended", "votesOverdue", "acksOverdue", "resume"], by: "id", into: 3 },
    ender: { moves: ["acked"], by: "id", into: 3 },
  }),
  plan(Participant, {
    voter: { by: "id", into: 3 },
    acker: { moves: ["commit", "abort"], by: "id", into: 3 },
  }),
];

// Votes and acknowledgements are collected in sets, and a commit may be repeated.
export const network = [
  { unordered: "Client.decided" },
  { unordered: "Coordinator.acked", unlessSame: "id" },
  { unordered: "Coordinator.voted", unlessSame: "id" },
  { unordered: "Coordinator.acked", with: "Coordinator.voted" },
  { unordered: "Participant.prepare", unlessSame: "id" },
  { unordered: ["Participant.abort", "Participant.commit"], unlessSame: "id" },
  { unordered: "Participant.prepare", with: ["Participant.abort", "Participant.commit"] },
];
