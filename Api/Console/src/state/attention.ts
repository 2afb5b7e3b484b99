// Notices whether somebody uses this tab. The console's own requests must not keep a session alive.

let usedAt = Date.now();
const noteUse = (): void => void (usedAt = Date.now());
for (const type of ["pointerdown", "keydown", "wheel"]) addEventListener(type, noteUse, { capture: true });
document.addEventListener("visibilitychange", () => document.hidden || noteUse());

/** Returns the time since the user last opened the tab, clicked, typed or scrolled. */
export const unattendedMs = (): number => Date.now() - usedAt;
