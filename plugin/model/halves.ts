/**
 * Why something throws that may give half of a character: it does not throw there, but where the half is sent or kept. A
 * routing key is neither, so senders may compute it.
 */
export const SPLITS_SURROGATE_PAIR = "it may split a surrogate pair, which messages cannot encode";
