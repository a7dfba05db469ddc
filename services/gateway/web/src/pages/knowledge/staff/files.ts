export const FILE_BYTES_MAX = 512 * 1024;
export const EXTENSIONS = ['.md', '.markdown', '.txt', '.html', '.htm'];

/** The files to import, by path. A path omits the folder's own name, so a renamed folder updates the same articles. */
export function articleFiles(files: File[]): { path: string; file: File }[] {
  return (
    files
      .map((file) => ({ path: file.webkitRelativePath.replace(/^[^/]*\//, '') || file.name, file }))
      .filter(({ path }) => EXTENSIONS.some((it) => path.toLowerCase().endsWith(it)))
      // Hidden files are those of tools, as `.git/` and the `._name.md` of macOS.
      .filter(({ path }) => !/(^|\/)\./.test(path))
      .toSorted((one, other) => (one.path < other.path ? -1 : 1))
  );
}
