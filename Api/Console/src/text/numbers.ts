export const count = (value: number) => value.toLocaleString("en-US");

export const plural = (value: number, noun: string) => `${count(value)} ${noun}${value === 1 ? "" : "s"}`;

/** Marks a count that ran out of time as a lower bound. */
export const atLeast = (value: number, isExact: boolean) => `${isExact ? "" : "≥ "}${count(value)}`;

/** Marks a count that was estimated from a sample. */
export const about = (value: number, isExact: boolean) => `${isExact ? "" : "≈ "}${count(value)}`;

export const sum = (values: number[]) => values.reduce((total, value) => total + value, 0);

export function bytes(value: number): string {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return `${Number((value / 1024 ** power).toFixed(1))} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}
