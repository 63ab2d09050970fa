import { saving } from "../../../runtime/parts/durable/durability/vault.ts";

export default saving;
