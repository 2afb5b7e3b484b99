// `npm version` writes this file.
export const version = '0.3.2-dev';
