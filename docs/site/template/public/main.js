/**
 * The search fails on a name such as Node:VNodes, because these characters are operators of its query language.
 * @param {Event} event
 */
function removeOperators({ target }) {
  if (target instanceof HTMLInputElement && target.id === 'search-query') {
    target.value = target.value.replace(/[:^~+-]/g, ' ');
  }
}

export default {
  start: () => document.addEventListener('input', removeOperators, { capture: true }),

  /**
   * Leaves a code block without a language uncoloured. By default, the highlighter guesses one.
   * @param {{ configure(options: { languages: string[] }): void }} highlighter
   */
  configureHljs: (highlighter) => highlighter.configure({ languages: [] }),
};
