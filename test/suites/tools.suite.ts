import { importSuite } from "./importSuite.ts";

importSuite("tools");
