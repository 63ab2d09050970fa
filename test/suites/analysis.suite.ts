import { importSuite } from "./importSuite.ts";

importSuite("analysis");
