// An application can serve the console under its own path. It then signs the user in, and keeps the API key.

export const isMapped = document.getElementById("console")!.hasAttribute("data-mapped");

/** The address of the console's files. That of a mapped page may lack the last slash, and a proxy may rename it. */
export const folderUrl =
  isMapped ? location.origin + location.pathname.replace(/\/?$/, "/") : new URL(".", import.meta.url).href;
