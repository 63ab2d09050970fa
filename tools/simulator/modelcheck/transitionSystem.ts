/** The interface between a system and the algorithms that search its state graph. */

/** Identifies a global state. Equal states have equal numbers. */
export type StateNumber = number;

/** An edge of the state graph. */
export interface Transition {
  readonly to: StateNumber;
  /** The events that external nodes observe, or undefined for an internal transition. Equal texts are equal events. */
  readonly event: string | undefined;
  /** Returns a readable description, such as `leader handles propose from client-1`. */
  readonly describe: () => string;
}

/** A labelled state graph. */
export interface TransitionSystem {
  readonly initial: StateNumber;
  /** Returns all transitions out of a state, including timer firings, in an order that depends only on the state. */
  successors(state: StateNumber): readonly Transition[];
  /**
   * Tests whether no message is in flight and no operation remains to be issued. Repeated timers may still fire. A
   * state that has no successors and is not quiescent was truncated by a limit.
   */
  isQuiescent(state: StateNumber): boolean;
}
