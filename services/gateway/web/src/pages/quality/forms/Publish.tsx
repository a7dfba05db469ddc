import '../../../parts/action.css';

import { useLayoutEffect, useState, type FormEvent, type ReactNode } from 'react';
import { Button, Dialog, DialogTrigger, Heading, Modal, ModalOverlay } from 'react-aria-components';

import { useText } from '../../../i18n/text';

export { FormChanges } from '../../../report/changes/FormChanges';

/** The server takes 500 bytes, and a Cyrillic letter has two. */
const COMMENT_LENGTH_MAX = 250;

interface Props {
  changeCount: number;
  needsApproval: boolean;
  disabled: boolean;
  publish: (comment: string) => void;
  /** The before-and-after. */
  children: ReactNode;
}

/** The main button, and the review that leads to the same action with a comment. */
export function Publish({ changeCount, needsApproval, disabled, publish, children }: Props): ReactNode {
  const t = useText();
  const [open, setOpen] = useState(false);
  // It outlives the dialog, so a refused change keeps its comment.
  const [comment, setComment] = useState('');
  useLayoutEffect(() => {
    const review = (event: KeyboardEvent) => {
      if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey) || document.querySelector('[role=dialog]')) return;
      event.preventDefault();
      setOpen(true);
    };
    document.addEventListener('keydown', review, true);
    return () => document.removeEventListener('keydown', review, true);
  }, []);
  const [title, action] = [
    t('forms.review', { count: changeCount }),
    t(needsApproval ? 'forms.send' : 'forms.publish'),
  ];
  const submit = (event: FormEvent) => {
    event.preventDefault();
    setOpen(false);
    publish(comment);
  };
  return (
    <>
      <DialogTrigger isOpen={open} onOpenChange={setOpen}>
        <Button>{title}</Button>
        <ModalOverlay className="overlay" isDismissable>
          <Modal className="modal form-review">
            <Dialog>
              <Heading slot="title">{title}</Heading>
              <p className="quiet">{t(needsApproval ? 'forms.sendEffect' : 'forms.publishEffect')}</p>
              {children}
              <form className="fields" onSubmit={submit}>
                <label>
                  {t('forms.comment')}
                  <input
                    maxLength={COMMENT_LENGTH_MAX}
                    value={comment}
                    onChange={({ target }) => setComment(target.value)}
                  />
                </label>
                <div className="acts">
                  <Button type="submit" className="main" isDisabled={disabled}>
                    {action}
                  </Button>
                  <Button slot="close">{t('action.cancel')}</Button>
                </div>
              </form>
            </Dialog>
          </Modal>
        </ModalOverlay>
      </DialogTrigger>
      <button type="button" className="main" disabled={disabled} onClick={() => publish(comment)}>
        {action}
      </button>
    </>
  );
}
