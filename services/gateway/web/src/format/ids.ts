/** The readable part of an id that has no name: `sit_new-york` is “New york”. */
export function wordsOf(id: string): string {
  const words = id.replace(/^[a-z]{3}_|\/\d+$/g, '').replaceAll('-', ' ');
  return words.charAt(0).toUpperCase() + words.slice(1);
}
