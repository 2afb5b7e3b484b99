export default {
  /**
   * Leaves a code block without a language uncoloured. By default, the highlighter guesses one.
   * @param {{ configure(options: { languages: string[] }): void }} highlighter
   */
  configureHljs: (highlighter) => highlighter.configure({ languages: [] }),
};
