import { importSuite } from "./importSuite.ts";

importSuite("verifier");
