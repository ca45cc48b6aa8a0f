// Searches the log backwards in chunks.

import { entries } from "./api.js";

export const MAX_BYTES = 2 << 20; // per response with several entries
const MOST = 2_000; // the most entries per response
const COMPACTED = 410;

/**
 * Yields the matching entries, newest first, from an index back to the start of the log.
 *
 * @param {(entry: object) => boolean} matches
 * @returns {AsyncGenerator<{found: object[], looked: number}>} one result per chunk searched
 */
export async function* lookBack(end, matches) {
  let step = MOST;
  while (end > 0) {
    const from = Math.max(1, end - step + 1);
    const piece = await read(from, end - from + 1);
    if (!piece.whole && step > 1) {
      step = Math.ceil(step / 4); // the chunk is too large or partly compacted; retry with a smaller one
      continue;
    }
    if (piece.compacted) {
      return;
    }
    yield { found: piece.entries.filter(matches).reverse(), looked: end - from + 1 };
    end = from - 1;
    step = Math.min(MOST, step * 2);
  }
}

async function read(from, limit) {
  try {
    return await entries(from, limit, limit === 1 ? Infinity : MAX_BYTES);
  } catch (problem) {
    if (problem.status === COMPACTED) {
      return { entries: [], whole: false, compacted: true };
    }
    throw problem;
  }
}
