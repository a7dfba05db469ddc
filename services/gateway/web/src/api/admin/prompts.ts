/** Text-to-speech for the editors of prompts. */

import { api, body } from '../client';
import type { components } from '../schema';

export type PreviewRequest = components['schemas']['trunkline.media.v1.PreviewPromptRequest'];

/** Speaks a text. The operator's text-to-speech server may charge for each call. */
export async function previewPrompt(request: PreviewRequest) {
  const { audio, ...rest } = await body(api.POST('/v1/prompts:preview', { body: request }));
  return { ...rest, audio: Uint8Array.from(atob(audio), (it) => it.charCodeAt(0)) };
}
