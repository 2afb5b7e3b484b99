// Uses the console in Chromium, against three real nodes under load. docs/develop/recipes.md has the command.
import "./tasks.mjs";
import "./safeguards.mjs";
import "./workers.mjs";
import "./reminders.mjs";
import "./reasons.mjs";
import "./edits.mjs";
import "./flow.mjs";
import "./appearance.mjs";
