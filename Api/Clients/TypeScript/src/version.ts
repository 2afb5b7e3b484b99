// `npm version` writes this file.
export const version = '0.6.0-dev';
