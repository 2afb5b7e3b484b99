// An application can serve the console under its own path. It then signs the user in, and keeps the API key.

export const isMapped = document.getElementById("console")!.hasAttribute("data-mapped");

/**
 * The address of the console's files. A mapped page's address may lack the trailing slash, and a proxy may rename it.
 */
export const folderUrl =
  isMapped ? location.origin + location.pathname.replace(/\/?$/, "/") : new URL(".", import.meta.url).href;
