import { useMutation, useQuery } from '@tanstack/react-query';
import { useCallback, type ReactNode } from 'react';

import { isRaster, saveBlob, sizeOf } from '../../api/attachments';
import type { MessageSource } from '../../api/desk/threads';
import { useFormats } from '../../i18n/text';
import { Why } from '../../parts/Why';

interface Props {
  source: MessageSource;
  number: string;
  index: number | 'original';
  of: { fileName: string; mediaType?: string; byteCount?: string };
  title?: string;
}

/** A file as a download. Only a raster image has a preview. */
export function Attachment({ source, number, index, of, title }: Props): ReactNode {
  const { locale } = useFormats();
  const { fileName, mediaType = '', byteCount } = of;
  const { data: image } = useQuery({
    queryKey: ['attachment', source.key, number, index],
    queryFn: () => source.file(number, index),
    enabled: isRaster(mediaType),
    staleTime: Infinity,
    gcTime: 60_000,
  });
  const saving = useMutation({
    mutationFn: async () => saveBlob(image ?? (await source.file(number, index)), fileName),
  });
  const preview = useCallback(
    (element: HTMLImageElement) => {
      const address = URL.createObjectURL(new Blob(image ? [image] : [], { type: mediaType }));
      element.src = address;
      return () => URL.revokeObjectURL(address);
    },
    [image, mediaType],
  );
  return (
    <div className="attachment">
      {image && <img ref={preview} alt="" />}
      <button type="button" className="link" onClick={() => saving.mutate()}>
        <bdi>{title ?? fileName}</bdi>
      </button>{' '}
      {byteCount && <span className="small quiet">{sizeOf(Number(byteCount), locale)}</span>}
      {saving.error && (
        <span className="small missed" role="alert">
          {' '}
          <Why of={saving.error} />
        </span>
      )}
    </div>
  );
}
