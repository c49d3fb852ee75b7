/* Looks things up in lists. */

/**
 * The number of leading items that pass a test, in a list in which no later item does.
 * @template T @param {ArrayLike<T>} list @param {(item: T) => boolean} isBefore
 */
export function partition(list, isBefore) {
  let low = 0;
  for (let high = list.length; low < high;) {
    const middle = (low + high) >>> 1;
    if (isBefore(list[middle])) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** @template T, K @param {T[]} list @param {(item: T) => K} keyOf */
export function grouped(list, keyOf) {
  /** @type {Map<K, T[]>} */
  const groups = new Map();
  for (const item of list) {
    const group = groups.get(keyOf(item));
    if (group) group.push(item);
    else groups.set(keyOf(item), [item]);
  }
  return groups;
}

/** @param {number} value @param {number} low @param {number} high */
export const clamp = (value, low, high) => Math.max(low, Math.min(high, value));

/**
 * Up to `count` items around an index.
 * @template T @param {ArrayLike<T>} list @param {number} index @param {number} count
 */
export function around(list, index, count) {
  const first = clamp(index - (count >> 1), 0, list.length - count);
  return Array.from({ length: Math.min(count, list.length) }, (_, at) => list[first + at]);
}
