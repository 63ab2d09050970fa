/**
 * A large role is first analysed as a summary, which lists the cells that each handler accesses and their keys. That is
 * all that co-hashing, dependencies and mutually independent decoupling need. The pipeline analyses the role precisely
 * if it is not enough.
 *
 * Here a summary suffices for a partitioning by `m.symbol`, however many steps `match` takes. It does not suffice to
 * move the send to another component, which needs its exact guard:
 *
 *     @On() place(m: Order, from: Ref<Client>) { if (this.books.get(m.symbol)?.match(m)) from.filled({ id: m.id }); }
 *
 * A summary differs from the precise analysis in three ways, each of which only loses information:
 *
 * - All calls of a function share its allocation sites. A site stands for any number of objects anyway, so merging two
 *   can add aliases, but cannot remove one.
 * - Opaque terms list no dependences, and a costly function is inlined once. Any activation that exhausts its
 *   `DependenceBudget` does the same, and is marked inexact, so no rule trusts its guards or its terms.
 * - The handlers have no regions, so nothing can be sliced from them.
 *
 * If no role is rewritten, a large role does not even get a summary, unless it compares data by identity. Each of
 * its handlers is then opaque.
 */

/**
 * Once an activation of a role has taken {@link LARGE_ACTIVATION} steps, `automatic` becomes `summary`, and `optional`
 * becomes `skipped`.
 */
export type Precision = "precise" | "automatic" | "summary" | "optional" | "skipped";

/** The largest activation of the PBFT sample takes 2,300 steps. Those of an order book with deep calls take 20,000. */
export const LARGE_ACTIVATION = 3000;

/**
 * The work of all analyses in this thread so far. Tests compare these counts, because times differ between machines.
 */
export const effort = { worlds: 0, activations: 0, steps: 0 };
