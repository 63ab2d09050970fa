import { importSuite } from "./importSuite.ts";

importSuite("rules");
