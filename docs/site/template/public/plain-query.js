// Runs in the search's worker, before the listener of DocFX, and reduces each query to its words.
// DocFX marks every word as required, so "cancel a job" would find nothing: the index has no "a".
// It would also take the colon in Node:VNodes for an operator.
addEventListener('message', (/** @type {MessageEvent<{ q?: string }>} */ { data }) => {
  data.q &&= data.q.replace(/[^\p{L}\p{N}_*]+/gu, ' ');
});
