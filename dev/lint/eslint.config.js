import js from "@eslint/js";
import globals from "globals";

// Scripts under a module's resources run in a browser. All others are tooling and run in Node.js.
const browserScripts = ["**/src/*/resources/**"];

export default [
  js.configs.recommended,
  { files: browserScripts.map((directory) => `${directory}/*.{js,mjs}`), languageOptions: { globals: globals.browser } },
  { ignores: browserScripts, languageOptions: { globals: globals.node } },
];
