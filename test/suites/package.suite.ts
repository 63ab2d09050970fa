import { importSuite } from "./importSuite.ts";

importSuite("package");
