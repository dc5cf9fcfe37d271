import js from '@eslint/js';
import globals from 'globals';

// tsc reports names that a script's environment lacks, so both environments are allowed here.
export default [
  js.configs.recommended,
  {languageOptions: {globals: {...globals.browser, ...globals.node, kscope: 'readonly', live: 'readonly'}}},
  {files: ['**/*.js'], languageOptions: {sourceType: 'script'}},
];
