import { importSuite } from "./importSuite.ts";

importSuite("plugin");
