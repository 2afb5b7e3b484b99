import type { ClusterHealth } from "../../api/types";
import { Note } from "../../parts/basics";

/** The health stays green despite this problem, so that one database cannot stop a script that waits for green. */
export const cutOffText = (health?: ClusterHealth) =>
  health?.problems.find(({ code }) => code === "schedules_cut_off")?.message;

export const CutOffNote = ({ text }: { text: string }) => <Note tone="warn">Across all databases, {text}</Note>;
