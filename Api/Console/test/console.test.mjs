// Uses the console in Chromium, against three real nodes under load. docs/console.md has the command.
import "./tasks.mjs";
import "./safeguards.mjs";
