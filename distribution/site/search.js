// Runs in the browser. mdBook indexes a name such as `event=log_kept` or `http.trusted.proxies` as one word, and finds
// only its prefixes. With this script, a search term also matches after each punctuation mark in a word.
{
  /** @typedef {Record<string, any>} Trie A node has a child for each character, and its number of sections in `df`. */

  /** @type {Map<Trie, string[]>} */
  const vocabularies = new Map();

  /** @type {(node: Trie, prefix: string) => string[]} */
  const wordsOf = (node, prefix) => {
    const characters = Object.keys(node).filter((key) => key !== 'df' && key !== 'docs');
    const longer = characters.flatMap((character) => wordsOf(node[character], prefix + character));
    return node.df > 0 ? [prefix, ...longer] : longer;
  };

  /** @type {(word: string, term: string) => boolean} */
  const matches = (word, term) =>
    word.startsWith(term) || (word.includes(term) && [...'._=/:?'].some((mark) => word.includes(mark + term)));

  const { InvertedIndex } = /** @type {any} */ (globalThis).elasticlunr;

  /**
   * @this {{ root: Trie }}
   * @param {string} term
   */
  InvertedIndex.prototype.expandToken = function (term) {
    const words = vocabularies.get(this.root) ?? wordsOf(this.root, '');
    vocabularies.set(this.root, words);
    return term ? words.filter((word) => matches(word, term)) : [];
  };
}
