import { saving } from "../../../runtime/durable/durability/vault.ts";

export default saving;
