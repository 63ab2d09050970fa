import { saving } from "../../../runtime/durability/vault.ts";

export default saving;
