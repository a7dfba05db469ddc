/** Half a second of a tone, in stereo at 44.1 kHz as a studio delivers it. */
export function wav(): Buffer {
  const file = Buffer.alloc(44 + 22_050 * 4);
  file.write('RIFF    WAVEfmt ');
  file.write('data', 36);
  const words = {
    4: file.length - 8,
    16: 16,
    20: 0x2_0001,
    24: 44_100,
    28: 176_400,
    32: 0x10_0004,
    40: file.length - 44,
  };
  for (const [at, word] of Object.entries(words)) file.writeUInt32LE(word, Number(at));
  for (let at = 44; at < file.length; at += 2) file.writeInt16LE(Math.round(8000 * Math.sin(at / 64)), at);
  return file;
}
