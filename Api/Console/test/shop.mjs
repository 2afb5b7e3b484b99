// The data of the tests: a shop whose provider of text messages has changed its address.
const [minute, hour] = [60_000, 3_600_000];

/** With ten failing jobs, the route would be held, and its jobs would wait instead of becoming dead. */
export const deadCount = 9;
export const longName = "a/very%long&name=<b>with</b> ü?#".repeat(6);
export const exactMeta = '{"amount":12345678901234567890.10, "html":"<img src=x onerror=alert(1)>","2":[],"1":{}}';

export const range = (count) => Array.from({ length: count }, (_, index) => index);

export async function fillShop(send, recipientUrl) {
  const route = (id, path, more) => send("PUT", `/route/shop/${id}`, { webhook_url: recipientUrl + path, ...more });
  await route("payments", "/payments", { concurrency: 64 });
  await route("email", "/flaky", { rate_per_s: 200, backoff_initial_ms: 200 });
  await route("reports", "/reports");
  await route("sms", "/v1/sms", { attempts_max: 3, backoff_initial_ms: 50, backoff_max_ms: 200, keep_responses: true });

  await addReminders(send);
  await send("POST", "/job/shop/shipments/batch", range(deadCount).map((n) => ({
    id: `parcel-${4_000 + n}`,
    route: "sms",
    delay_ms: 0,
    tags: { customer: String(n % 50), region: "eu" },
    meta: { phone: `+49 30 5550${100 + n}`, text: `Your parcel ${4_000 + n} is on its way.` },
  })));
  await addSchedules(send);
  await send("POST", "/key", { name: "checkout", scopes: ["read:shop", "write:shop"] });
}

/** Most reminders are due in the next hours, with a peak every quarter of an hour. */
export async function addReminders(send) {
  await send("POST", "/job/shop/reminders/batch", range(9_000).map((n) => ({
    id: `cart-${10_000 + n}`,
    route: "email",
    delay_ms: n % 9 === 0 ? (1 + (n % 4)) * 15 * minute : 10 * minute + Math.round(24 * hour * (n / 9_000) ** 2),
    tags: { customer: String(n % 50) },
    meta: { cart: 10_000 + n },
  })));
}

export async function addSchedules(send) {
  const schedule = (path, timing) => send("PUT", `/schedule/shop/${path}`, { ...timing, route: "reports", meta: {} });
  await schedule("reports/daily-sales", { cron: "30 9 * * MON-FRI", time_zone: "America/New_York" });
  await schedule("reports/monthly-invoices", { cron: "0 2 1 * *", time_zone: "Asia/Tokyo" });
  await schedule("upkeep/sync-stock", { every_ms: 10_000 });
}

/** A database whose names are long, and contain characters that have a meaning in addresses and in HTML. */
export async function fillOdd(send, recipientUrl) {
  const name = encodeURIComponent(longName);
  await send("PUT", `/route/${name}/${name}`, { webhook_url: `${recipientUrl}/${"long".repeat(100)}` });
  const fields = { route: longName, tags: { customer: "long".repeat(12) } };
  await send("PUT", `/job/${name}/${name}/${name}`,
    `${JSON.stringify({ ...fields, delay_ms: hour }).slice(0, -1)},"meta":${exactMeta}}`);
  await send("PUT", `/schedule/${name}/${name}/${name}`, { route: longName, cron: "@yearly", meta: 1 });
}

/** Creates about 40 jobs a second, which are due within a minute. Returns the function that stops it. */
export function startLoad(send) {
  let [count, last] = [0, Promise.resolve()];
  const create = (collection, route) => send("POST", `/job/shop/${collection}/batch`, range(20).map(() => ({
    id: `order-${++count}`, route, delay_ms: 1_000 + ((count * 7_919) % minute), meta: { order: count },
  })));
  const timer = setInterval(() => {
    last = last.then(() => create("timeouts", "payments")).then(() => create("receipts", "email"));
  }, 1_000);
  return () => {
    clearInterval(timer);
    return last;
  };
}
