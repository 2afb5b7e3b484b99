// `npm version` writes this file.
export const version = '0.4.1-dev';
