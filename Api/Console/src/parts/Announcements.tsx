import { Store, useStore } from "../state/store";

const shownMs = 8_000;
const message = new Store("");
let timer: number | undefined;

/** Shows the result of an action for a few seconds. Errors stay in their dialog instead. */
export function announce(text: string) {
  message.set(text);
  clearTimeout(timer);
  timer = setTimeout(() => message.set(""), shownMs);
}

export const Announcements = () => <div class="announcement" role="status">{useStore(message)}</div>;
