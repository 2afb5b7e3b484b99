// `npm version` writes this file.
export const version = '0.5.0';
