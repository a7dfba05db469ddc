/** Files of messages, for the desk and the chat frame. */

export const FILE_COUNT_MAX = 10;

/** Only these are shown in a page. SVG can hold scripts, so it is a download like any other file. */
export const isRaster = (mediaType: string): boolean => /^image\/(png|jpeg|gif|webp)$/.test(mediaType);

export const bytesOf = (files: File[]): number => files.reduce((sum, it) => sum + it.size, 0);

/** A file as a request carries it. */
export function upload(file: File): Promise<{ fileName: string; content: string }> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.addEventListener('error', () => reject(reader.error));
    reader.addEventListener('load', () =>
      resolve({ fileName: file.name, content: String(reader.result).split(';base64,').at(-1) ?? '' }),
    );
    reader.readAsDataURL(file);
  });
}

/** Has the browser save bytes. Their type is dropped, so that no browser opens them as a page of this origin. */
export function saveBlob(blob: Blob, name: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(blob.slice(0, blob.size, 'application/octet-stream'));
  link.download = name;
  link.click();
  // The browser has begun to save by then.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

/** As “340 kB” or “1.2 MB”. */
export function sizeOf(bytes: number, locale: string): string {
  const [unit, value] = bytes < 1e6 ? ['kilobyte', Math.ceil(bytes / 1e3)] : ['megabyte', Math.floor(bytes / 1e5) / 10];
  return new Intl.NumberFormat(locale, { style: 'unit', unit }).format(value);
}

/** The id of a message, which makes a retry harmless. `randomUUID` is missing outside secure contexts. */
export const randomId = (): string =>
  Array.from(crypto.getRandomValues(new Uint8Array(13)), (it) => it.toString(16).padStart(2, '0')).join('');
