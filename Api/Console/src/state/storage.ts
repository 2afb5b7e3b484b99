import { folderUrl, isMapped } from "./mapping";

const basePath = new URL(isMapped ? "." : "..", folderUrl).pathname.replace(/\/$/, "");

/** Returns the name of a stored item. Clusters behind one proxy share the storage, and differ only in their paths. */
export const itemName = (name: string) => `time-machine-${name}${basePath}`;
