import { useStore } from "../state/store";
import { warnings } from "../state/warnings";

/** Shows the nodes' warnings about the last change. Unlike an announcement, they stay until they are read. */
export function Warnings() {
  const texts = useStore(warnings);
  return texts.length === 0 ? null : (
    <div class="note warn warnings" role="alert" aria-label="Warning">
      {texts.map((text) => <p>{text}</p>)}
      <button onClick={() => warnings.set([])}>Dismiss</button>
    </div>
  );
}
