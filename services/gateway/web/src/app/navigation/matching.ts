const normalised = (text: string) => text.toLowerCase().replaceAll('ё', 'е').replaceAll('-', ' ');

/** Returns a test for names that contain every word of the query, in any case, with е equal to ё. */
export function matcher(query: string): (name: string) => boolean {
  const words = normalised(query).split(/\s+/).filter(Boolean);
  return (name) => words.length > 0 && words.every((it) => normalised(name).includes(it));
}
