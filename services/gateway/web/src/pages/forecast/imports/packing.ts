/** Makes a chosen file small enough for one request. */

const SENT_BYTES_MAX = 10_000_000;
const TEXT_BYTES_MAX = 100_000_000;
const UNPACKED_BYTES_MAX = 1_000_000;
/** The first bytes of XLSX and ODS, of XLS, and of gzip. */
const BINARY_STARTS = ['PK\x03\x04', '\xD0\xCF\x11\xE0', '\x1F\x8B'];

/** The file as it is sent, a large text with gzip; or the limit that it exceeds. */
export async function pack(file: File): Promise<File | 'textTooLarge' | 'tooLarge'> {
  const start = String.fromCharCode(...new Uint8Array(await file.slice(0, 4).arrayBuffer()));
  const text = !BINARY_STARTS.some((it) => start.startsWith(it));
  if (text && file.size > TEXT_BYTES_MAX) return 'textTooLarge';
  const sent = text && file.size > UNPACKED_BYTES_MAX ? await gzip(file) : file;
  return sent.size > SENT_BYTES_MAX ? 'tooLarge' : sent;
}

async function gzip(file: File): Promise<File> {
  const packed = new Response(file.stream().pipeThrough(new CompressionStream('gzip')));
  return new File([await packed.blob()], file.name);
}
